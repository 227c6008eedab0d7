"""Adds numbers to a set in Redis, and checks later that the acknowledged ones are there.

Its arguments, its file and its output are those of scripts/lib/pg_ledger.py. REDISCLI_AUTH may have a password.
"""
import os
import select
import socket
import sys
import time

PORT = 6379
PAUSE_SECONDS = 0.005
CONNECT_SECONDS = 0.1
WRITE_SECONDS = 1.0
CHECK_SECONDS = 30.0


def connect(address: str, seconds: float) -> socket.socket:
    connection = socket.create_connection((address, PORT), seconds)
    if password := os.environ.get("REDISCLI_AUTH"):
        # A wrong password shows in the reply to the next command.
        connection.sendall(f"AUTH {password}\r\n".encode())
        connection.makefile("rb").readline()
    return connection


def write(address: str, path: str) -> None:
    number = time.time_ns() // 1000
    with open(path, "a", buffering=1) as acknowledged:
        while not select.select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
            try:
                with connect(address, CONNECT_SECONDS) as connection:
                    connection.settimeout(WRITE_SECONDS)
                    replies = connection.makefile("rb")
                    while not select.select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
                        number += 1
                        connection.sendall(f"SADD ledger {number}\r\n".encode())
                        if replies.readline() != b":1\r\n":
                            break
                        acknowledged.write(f"{number} {time.monotonic_ns()}\n")
            except OSError:
                # The gap in the file records the failure.
                pass


def members(address: str) -> set[int]:
    with connect(address, CHECK_SECONDS) as connection:
        connection.sendall(b"SMEMBERS ledger\r\n")
        replies = connection.makefile("rb")
        head = replies.readline()
        if not head.startswith(b"*"):
            raise OSError(f"unexpected reply {head!r}")
        # Each member follows a line with its length.
        lines = [replies.readline() for _ in range(2 * int(head[1:]))]
        return {int(line) for line in lines[1::2]}


def check(address: str, path: str) -> int:
    with open(path) as file:
        rows = [[int(word) for word in line.split()] for line in file if line.endswith("\n")]
    present = members(address)
    lost = sum(number not in present for number, _ in rows)
    gap = max((later[1] - earlier[1] for earlier, later in zip(rows, rows[1:])), default=0)
    print(f"outage {gap // 1_000_000} ms; {lost} of {len(rows)} acknowledged rows lost")
    return 1 if lost or not rows else 0


if sys.argv[1] == "check":
    sys.exit(check(*sys.argv[2:]))
write(*sys.argv[2:])
