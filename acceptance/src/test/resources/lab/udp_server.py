"""Echoes datagrams on the group's first address, and keeps sending to its latest client. Like many UDP servers, it exits
when a send fails, as one through a closed gate does.

Usage: udp_server.py PORT
"""
import os
import select
import socket
import sys

server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind((os.environ["FCI_ADDRESSES"].split()[0], int(sys.argv[1])))
word, client = server.recvfrom(4096)
while True:
    server.sendto(word, client)
    word = b"tick"
    if select.select([server], [], [], 0.02)[0]:
        word, client = server.recvfrom(4096)
