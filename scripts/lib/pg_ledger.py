#!/usr/bin/python3
"""Inserts numbered rows into a PostgreSQL database, and checks later that the acknowledged ones are there.

Usage: pg_ledger.py write ADDRESS FILE   until its input ends; appends "ROW NANOSECONDS" for each acknowledged row
       pg_ledger.py check ADDRESS FILE   prints the longest gap between two rows and the number lost; fails if any is

The database must trust this client. It never cancels a commit, and uses no number twice.
"""
import select
import socket
import struct
import sys
import time

PAUSE_SECONDS = 0.005
CONNECT_SECONDS = 0.03
COMMIT_SECONDS = 0.2
# A commit that is abandoned keeps its connection on the server while it waits.
MAX_COMMIT_SECONDS = 2.0
CHECK_SECONDS = 60.0


class Session:
    """One connection, with the simple query protocol."""

    def __init__(self, address: str, seconds: float) -> None:
        self.socket = socket.create_connection((address, 5432), max(CONNECT_SECONDS, seconds / 10))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.settimeout(seconds)
        self.input = self.socket.makefile("rb")
        start = struct.pack("!i", 3 << 16) + b"user\0postgres\0database\0postgres\0\0"
        self.socket.sendall(struct.pack("!i", 4 + len(start)) + start)
        self.results()

    def query(self, sql: str) -> list[bytes]:
        """Returns the only column of each row."""
        self.socket.sendall(b"Q" + struct.pack("!i", 5 + len(sql)) + sql.encode() + b"\0")
        return self.results()

    def results(self) -> list[bytes]:
        rows: list[bytes] = []
        while len(head := self.input.read(5)) == 5:
            body = self.input.read(struct.unpack("!i", head[1:])[0] - 4)
            if head[:1] == b"Z":
                return rows
            if head[:1] == b"D":
                rows.append(body[6:])
            # A warning says that the commit has stopped waiting for the standbys.
            if head[:1] == b"E" or head[:1] == b"N" and b"\0C01" in body:
                raise OSError(body.replace(b"\0", b" ").decode(errors="replace"))
        raise OSError("the server closed the connection")


def write(address: str, path: str) -> None:
    number, seconds, session, created = time.time_ns() // 1000, COMMIT_SECONDS, None, False
    with open(path, "a", buffering=1) as acknowledged:
        while not select.select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
            number += 1
            try:
                session = session or Session(address, COMMIT_SECONDS)
                session.socket.settimeout(seconds)
                if not created:
                    session.query("create table if not exists ledger (n bigint primary key)")
                    created = True
                session.query(f"insert into ledger values ({number})")
                acknowledged.write(f"{number} {time.monotonic_ns()}\n")
                seconds = COMMIT_SECONDS
            except OSError:
                seconds = min(MAX_COMMIT_SECONDS, seconds * 1.2) if session else seconds
                session = None


def check(address: str, path: str) -> int:
    with open(path) as file:
        rows = [[int(word) for word in line.split()] for line in file if line.endswith("\n")]
    present = {int(row) for row in Session(address, CHECK_SECONDS).query("select n from ledger")}
    lost = sum(number not in present for number, _ in rows)
    gap = max((later[1] - earlier[1] for earlier, later in zip(rows, rows[1:])), default=0)
    print(f"outage {gap // 1_000_000} ms; {lost} of {len(rows)} acknowledged rows lost")
    return 1 if lost or not rows else 0


if len(sys.argv) != 4 or sys.argv[1] not in ("write", "check"):
    sys.exit(__doc__)
if sys.argv[1] == "check":
    sys.exit(check(*sys.argv[2:]))
write(*sys.argv[2:])
