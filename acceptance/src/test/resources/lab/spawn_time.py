"""Starts copies of a program from one worker per CPU, prints the milliseconds until the last exec, and kills them.

Usage: spawn_time.py COUNT PROGRAM [ARGUMENT...]
"""
import multiprocessing
import os
import signal
import sys
import time
from multiprocessing.queues import SimpleQueue
from multiprocessing.synchronize import Barrier


def spawn(count: int, command: list[str], barrier: Barrier, times: "SimpleQueue[tuple[float, float]]") -> None:
    children = []
    try:
        barrier.wait()
        begun = time.monotonic()
        for _ in range(count):
            children.append(os.posix_spawn(command[0], command, dict[str, str]()))
        times.put((begun, time.monotonic()))
        # Killing would take CPU time from the workers that have not finished.
        barrier.wait()
    finally:
        for child in children:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)


def main() -> None:
    count, cpus = int(sys.argv[1]), len(os.sched_getaffinity(0))
    context = multiprocessing.get_context("fork")
    barrier, times = context.Barrier(cpus, timeout=60), context.SimpleQueue()
    workers = [context.Process(target=spawn, args=((count + i) // cpus, sys.argv[2:], barrier, times)) for i in range(cpus)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    if any(worker.exitcode for worker in workers):
        sys.exit("spawn_time.py: a worker failed")
    spans = [times.get() for _ in workers]
    print((max(end for _, end in spans) - min(begun for begun, _ in spans)) * 1000)


main()
