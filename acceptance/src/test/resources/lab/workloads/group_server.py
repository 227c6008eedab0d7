"""A server that answers each connection with "<node> <epoch> <group>", and keeps a diary in the format of service.py.

Usage: group_server.py DIARY ADDRESS PORT [WORKERS]

Without WORKERS it is one process that is idle, so that a node can run a hundred. Otherwise that many child processes
compute all the time and take turns at the port.
"""
import os
import select
import signal
import socket
import sys
import time

BEAT_SECONDS = 0.1
GROUP, NODE, EPOCH = (os.environ[f"FCI_{name}"] for name in ("GROUP", "NODE", "EPOCH"))
# The workers write under their parent's PID, because together they are one server.
BEAT = f"beat {GROUP} {NODE} {EPOCH} {os.getpid()}\n"


def serve(listener: socket.socket, diary: int, busy: bool) -> None:
    next_beat = 0
    while True:
        now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
        if now >= next_beat:
            os.write(diary, f"{now} {BEAT}".encode())
            next_beat = now + int(BEAT_SECONDS * 1e9)
        if busy:
            sum(range(20_000))
        if select.select([listener], [], [], 0 if busy else BEAT_SECONDS)[0]:
            answer(listener)


def answer(listener: socket.socket) -> None:
    try:
        with listener.accept()[0] as connection:
            connection.sendall(f"{NODE} {EPOCH} {GROUP}\n".encode())
    except OSError:
        # Another worker was faster, or the client has given up.
        pass


def supervise(listener: socket.socket, diary: int, count: int) -> None:
    # The workers wait until the pipe closes, or the first ones would leave no CPU time for forking the others.
    barrier, release = os.pipe()
    workers = []
    for _ in range(count):
        pid = os.fork()
        if pid == 0:
            os.close(release)
            os.read(barrier, 1)
            serve(listener, diary, busy=True)
        workers.append(pid)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    os.close(release)
    signal.sigwait([signal.SIGTERM])
    for pid in workers:
        os.kill(pid, signal.SIGTERM)
    for pid in workers:
        os.waitpid(pid, 0)


def main() -> None:
    path, address, port, *workers = sys.argv[1:]
    diary = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o666)
    listener = socket.create_server((address, int(port)), backlog=1024)
    listener.setblocking(False)
    if workers:
        supervise(listener, diary, int(workers[0]))
    else:
        serve(listener, diary, busy=False)


main()
