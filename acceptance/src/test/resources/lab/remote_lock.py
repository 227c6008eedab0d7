"""A lock that lasts as long as its holder's connection, like a database's session lock.

Usage: remote_lock.py serve PORT            prints "ready", then "waits|holds|released EPOCH NS" until its input ends
       remote_lock.py hold ADDRESS PORT     asks for the lock under FCI_EPOCH, and keeps it
"""
import os
import socket
import sys
import threading
import time

LOCK = threading.Lock()


def tell(what: str, epoch: str) -> None:
    os.write(1, f"{what} {epoch} {time.clock_gettime_ns(time.CLOCK_BOOTTIME)}\n".encode())


def session(connection: socket.socket) -> None:
    with connection:
        epoch = connection.recv(100).decode()
        tell("waits", epoch)
        with LOCK:
            tell("holds", epoch)
            connection.recv(1)
            tell("released", epoch)


def accept(server: socket.socket) -> None:
    while True:
        threading.Thread(target=session, args=(server.accept()[0],), daemon=True).start()


if sys.argv[1] == "serve":
    threading.Thread(target=accept, args=(socket.create_server(("", int(sys.argv[2]))),), daemon=True).start()
    print("ready", flush=True)
    sys.stdin.read()
else:
    with socket.create_connection((sys.argv[2], int(sys.argv[3]))) as holder:
        holder.sendall(os.environ["FCI_EPOCH"].encode())
        holder.recv(1)
