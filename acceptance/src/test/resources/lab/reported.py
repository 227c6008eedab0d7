"""Waits until this machine receives another node's report of a client connection. Needs a lab without TLS.

Usage: reported.py ADDRESS PORT
Prints "listening", and then "reported".
"""
import ipaddress
import re
import socket
import sys

ETH_P_IP = 0x0800


def main() -> None:
    # A ClientChanges message of clients.proto: the address, the group, and the port of the first added entry.
    wanted = re.compile(re.escape(ipaddress.ip_address(sys.argv[1]).packed) + rb"\x12.[a-z0-9-]+\x1a."
                        + re.escape(int(sys.argv[2]).to_bytes(2, "big")), re.DOTALL)
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_IP)) as packets:
        packets.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
        packets.bind(("eth0", ETH_P_IP))
        print("listening", flush=True)
        while not wanted.search(packets.recv(65_536)):
            pass
    print("reported", flush=True)


main()
