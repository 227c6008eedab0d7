"""Inserts numbered rows until it is killed, and prints each number whose commit the server has acknowledged.

Usage: writer.py postgres|mysql|lines ADDRESS PORT

It speaks the wire protocols itself, so the host needs no database clients. No number is sent twice.
"""
import itertools
import socket
import struct
import sys
import time


class Lines:
    """A server that echoes each line once it is durable."""

    def __init__(self, connection: socket.socket) -> None:
        self.connection = connection

    def read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            part = self.connection.recv(size - len(data))
            if not part:
                raise ConnectionError("closed by the server")
            data += part
        return data

    def log_in(self) -> None:
        """This protocol has no login."""

    def insert(self, row: int) -> None:
        line = b"%d\n" % row
        self.connection.sendall(line)
        if self.read(len(line)) != line:
            raise ConnectionError("not acknowledged")


class Postgres(Lines):
    def request(self, kind: bytes, body: bytes) -> None:
        self.connection.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        while kind != b"Z":  # ReadyForQuery
            kind, size = struct.unpack("!cI", self.read(5))
            body = self.read(size - 4)
            if kind == b"E":
                raise ConnectionError(body)

    def log_in(self) -> None:
        self.request(b"", struct.pack("!HH", 3, 0) + b"user\0postgres\0\0")

    def insert(self, row: int) -> None:
        self.request(b"Q", b"insert into ledger values (%d)\0" % row)


class Mysql(Lines):
    PROTOCOL_41 = 0x200
    SECURE_CONNECTION = 0x8000
    UTF8 = 33

    def packet(self) -> bytes:
        return self.read(int.from_bytes(self.read(4)[:3], "little"))

    def request(self, sequence: int, body: bytes) -> None:
        self.connection.sendall(struct.pack("<I", len(body) | sequence << 24) + body)
        answer = self.packet()
        if answer[0] != 0:  # anything but OK
            raise ConnectionError(answer)

    def log_in(self) -> None:
        self.packet()
        header = struct.pack("<IIB23x", self.PROTOCOL_41 | self.SECURE_CONNECTION, 1 << 20, self.UTF8)
        self.request(1, header + b"writer\0\0")

    def insert(self, row: int) -> None:
        self.request(0, b"\x03insert into shop.ledger values (%d)" % row)


def main(protocol: str, address: str, port: str) -> None:
    rows = itertools.count(1)
    while True:
        try:
            with socket.create_connection((address, int(port)), timeout=3) as connection:
                session = {"postgres": Postgres, "mysql": Mysql, "lines": Lines}[protocol](connection)
                session.log_in()
                for row in rows:
                    session.insert(row)
                    print(row, flush=True)
                    time.sleep(0.05)
        except OSError as error:
            print(error, file=sys.stderr)
            time.sleep(0.25)


if __name__ == "__main__":
    main(*sys.argv[1:])
