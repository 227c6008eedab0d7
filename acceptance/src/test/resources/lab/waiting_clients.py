"""Clients that connect and then only listen. Usage: waiting_clients.py ADDRESS PORT COUNT

Prints "connected" when the server has greeted them all. Each line of input is a moment of CLOCK_MONOTONIC in ns, at
which the program prints how many connections have been reset. It ends when its input does.
"""
import resource
import select
import socket
import struct
import sys
import time

TIMEOUT_SECONDS = 10


def connect(address: str, port: int) -> socket.socket:
    connection = socket.create_connection((address, port), TIMEOUT_SECONDS)
    # An orderly close would leave sockets behind that retransmit during the next measurement.
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    if not connection.recv(1):
        sys.exit("waiting_clients.py: the server closed a connection")
    return connection


def main() -> None:
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    connections = [connect(sys.argv[1], int(sys.argv[2])) for _ in range(int(sys.argv[3]))]
    # Unlike epoll, poll adds no work to the arrival of a reset.
    poll = select.poll()
    for connection in connections:
        poll.register(connection, select.POLLERR)
    print("connected", flush=True)
    for line in sys.stdin:
        time.sleep(max(0, int(line) - time.monotonic_ns()) / 1e9)
        print(len(poll.poll(0)), flush=True)


if __name__ == "__main__":
    main()
