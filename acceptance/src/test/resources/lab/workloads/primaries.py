"""Asks each node's database at the node's own address whether it is a primary, also one without the virtual IP.

Usage: primaries.py postgres|redis NODE=ADDRESS...

Prints "watching" once it has found a primary. When the standard input ends, it prints "<node> <ns> <ns>" for each term
of a primary, oldest first. The term had begun by the first of these times, and was not over at the second. The clock is
CLOCK_BOOTTIME.
"""
import socket
import struct
import sys
import threading
import time
from typing import BinaryIO, Callable, Iterator

INTERVAL_SECONDS = 0.02
TIMEOUT_SECONDS = 2.0
TIMELINE = b"select left(pg_walfile_name(pg_current_wal_lsn()), 8) where not pg_is_in_recovery()\0"

# Sends one question for each item. It yields the name of the server's term, or nothing for a standby.
Protocol = Callable[[socket.socket, BinaryIO], Iterator[bytes]]


def now() -> int:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def read(replies: BinaryIO, length: int) -> bytes:
    data = replies.read(length)
    if len(data) < length:
        raise OSError("the server closed the connection")
    return data


def postgres_result(replies: BinaryIO) -> bytes:
    value = b""
    while True:
        kind, length = struct.unpack("!ci", read(replies, 5))
        body = read(replies, length - 4)
        if kind == b"D":
            value = body[6:]
        if kind == b"Z":
            return value


def postgres_terms(connection: socket.socket, replies: BinaryIO) -> Iterator[bytes]:
    startup = b"user\0postgres\0\0"
    connection.sendall(struct.pack("!ii", 8 + len(startup), 3 << 16) + startup)
    postgres_result(replies)
    while True:
        connection.sendall(struct.pack("!ci", b"Q", 4 + len(TIMELINE)) + TIMELINE)
        yield postgres_result(replies)


def redis_terms(connection: socket.socket, replies: BinaryIO) -> Iterator[bytes]:
    while True:
        connection.sendall(b"INFO replication\r\n")
        head = replies.readline()
        if not head.startswith(b"$"):
            raise OSError(f"unexpected reply {head!r}")
        lines = (line.partition(b":") for line in read(replies, int(head[1:]) + 2).split())
        fields = {name: value for name, _, value in lines}
        yield fields[b"master_replid"] if fields[b"role"] == b"master" else b""


class Observer:
    def __init__(self, port: int, protocol: Protocol) -> None:
        self.port, self.protocol = port, protocol
        self.terms: dict[tuple[str, bytes], list[int]] = {}
        self.found, self.stopping = threading.Event(), threading.Event()

    def watch(self, node: str, address: str) -> None:
        while not self.stopping.wait(INTERVAL_SECONDS):
            try:
                with socket.create_connection((address, self.port), TIMEOUT_SECONDS) as connection:
                    with connection.makefile("rb") as replies:
                        self.poll(node, self.protocol(connection, replies))
            except OSError:
                # Each attempt costs a recovering PostgreSQL a process and a line in its log.
                self.stopping.wait(10 * INTERVAL_SECONDS)

    def poll(self, node: str, terms: Iterator[bytes]) -> None:
        while not self.stopping.wait(INTERVAL_SECONDS):
            asked = now()
            if term := next(terms):
                self.terms.setdefault((node, term), [now(), asked])[1] = asked
                self.found.set()


def main() -> None:
    observer = Observer(*{"postgres": (5432, postgres_terms), "redis": (6379, redis_terms)}[sys.argv[1]])
    threads = [threading.Thread(target=observer.watch, args=pair.split("="), daemon=True) for pair in sys.argv[2:]]
    for thread in threads:
        thread.start()
    observer.found.wait()
    print("watching", flush=True)
    sys.stdin.read()
    if not all(thread.is_alive() for thread in threads):
        sys.exit("a node was not watched to the end")
    observer.stopping.set()
    for thread in threads:
        thread.join()
    for (node, _), (first, last) in sorted(observer.terms.items(), key=lambda term: term[1]):
        print(node, first, last)


main()
