#!/usr/bin/env python3
"""Runs one node of a loopback cluster, and kills all its processes on SIGTERM or when the node exits.

Usage: loopback_node.py COMMAND...

This process adopts every orphan below it, so it also finds a service that has left its session and cleared its
environment. The caller passes it a locked file, which tells other programs that the node runs.
"""
import contextlib
import ctypes
import os
import signal
import subprocess
import sys

PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36
SIGNALS = {signal.SIGTERM, signal.SIGCHLD}


def prctl(option: int, value: int) -> None:
    if ctypes.CDLL(None, use_errno=True).prctl(option, ctypes.c_ulong(value), 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), "prctl failed")


def prepare_node() -> None:
    signal.pthread_sigmask(signal.SIG_UNBLOCK, SIGNALS)
    # The node shuts down by itself if this supervisor is killed.
    prctl(PR_SET_PDEATHSIG, signal.SIGTERM)


def descendants() -> list[int]:
    children: dict[int, list[int]] = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        # The process may have exited, or be hidden because it belongs to another user.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            with open(f"/proc/{name}/stat", "rb") as stat:
                children.setdefault(int(stat.read().rpartition(b")")[2].split()[1]), []).append(int(name))
    found = [os.getpid()]
    for pid in found:
        found.extend(children.pop(pid, []))
    return found[1:]


def reap() -> list[int]:
    exited = []
    with contextlib.suppress(ChildProcessError):
        while pid := os.waitpid(-1, os.WNOHANG)[0]:
            exited.append(pid)
    return exited


def kill_all() -> None:
    while pids := descendants():
        # All are stopped first, so that none reacts to the exit of another, as in a power failure.
        for number in signal.SIGSTOP, signal.SIGKILL:
            for pid in pids:
                # A process that has become another user's keeps the node running, which the caller reports.
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.kill(pid, number)
        signal.sigtimedwait({signal.SIGCHLD}, 0.1)
        reap()


def main() -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    prctl(PR_SET_CHILD_SUBREAPER, 1)
    node = subprocess.Popen(sys.argv[1:], preexec_fn=prepare_node, start_new_session=True)
    while signal.sigwait(SIGNALS) == signal.SIGCHLD and node.pid not in reap():
        pass
    kill_all()


if __name__ == "__main__":
    main()
