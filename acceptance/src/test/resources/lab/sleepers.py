"""Starts sleeping processes, prints a line, and ends them when the standard input closes. Usage: sleepers.py COUNT"""
import os
import signal
import sys


def main() -> None:
    pids = [os.posix_spawn("/bin/sleep", ["sleep", "infinity"], os.environ) for _ in range(int(sys.argv[1]))]
    print("started", flush=True)
    sys.stdin.read()
    for pid in pids:
        os.kill(pid, signal.SIGKILL)
    for pid in pids:
        os.waitpid(pid, 0)


if __name__ == "__main__":
    main()
