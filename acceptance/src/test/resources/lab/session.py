"""A client that keeps one socket to an echo server. For each line of its input it prints the echo, or "broken".

Usage: session.py tcp|udp ADDRESS PORT
"""
import socket
import sys
import time

LIMIT_SECONDS = 30
RESEND_SECONDS = 0.2


def echo_udp(connection: socket.socket, word: bytes) -> bytes:
    """Datagrams may be lost, and earlier echoes may come late."""
    connection.settimeout(RESEND_SECONDS)
    end = time.monotonic() + LIMIT_SECONDS
    while time.monotonic() < end:
        connection.send(word)
        try:
            while connection.recv(4096) != word:
                pass
            return word
        except TimeoutError:
            continue
    return b""


def echo_tcp(connection: socket.socket, word: bytes) -> bytes:
    connection.sendall(word)
    return connection.recv(4096)


def main() -> None:
    kind, address, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
    connection = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET,
                               socket.SOCK_STREAM if kind == "tcp" else socket.SOCK_DGRAM)
    connection.settimeout(LIMIT_SECONDS)
    connection.connect((address, port))
    for line in sys.stdin:
        try:
            answer = (echo_tcp if kind == "tcp" else echo_udp)(connection, line.strip().encode())
        except OSError as error:
            print(f"broken: {error}", flush=True)
        else:
            print(answer.decode() or "broken", flush=True)


main()
