"""killed_service.py ADDRESS PORT PID: kills the service that answers there; prints after how many ms the next one does."""
import os
import signal
import socket
import sys
import time


def answer() -> bytes:
    try:
        with socket.create_connection((sys.argv[1], int(sys.argv[2])), 0.5) as connection:
            connection.settimeout(0.5)
            return connection.recv(16)
    except OSError:
        return b""


before = answer()
os.kill(int(sys.argv[3]), signal.SIGKILL)
killed = time.monotonic()
now = b""
while not now or now == before:
    # Without a pause this would take one of the processors that the cluster needs.
    time.sleep(0.001)
    now = answer()
    if time.monotonic() - killed > 30:
        sys.exit("nobody answers")
print(round(1000 * (time.monotonic() - killed), 1))
