"""A database that needs 8 s to start and 8 s to stop, and asks for the time as MariaDB does."""
import os
import pathlib
import signal
import socket
import sys
import time

manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
manager.connect(os.environ["NOTIFY_SOCKET"])


def work() -> None:
    for left in range(8, 0, -1):
        manager.send(b"STATUS=%d pages left\nEXTEND_TIMEOUT_USEC=30000000" % left)
        time.sleep(1)


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
work()
manager.send(b"READY=1")
signal.sigwait([signal.SIGTERM])
work()
pathlib.Path(sys.argv[1]).touch()
