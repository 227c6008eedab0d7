"""Stalls parts of a lab at one moment, each for its own time. Runs in the namespace of the switch.

Usage: stall.py KIND,SECONDS,WHAT...
  port,S,PORT       the switch drops the packets from and to this port
  path,S,FROM,TO    the switch drops the packets from one port to another
  link,S,NETNS,DEV  sets an interface down
  cgroup,S,PATH     freezes a cgroup of the lab
  disk,S,PATH       freezes a file system of the lab

Prints the time when everything stands still, and the time when nothing does any more, in ns of CLOCK_BOOTTIME. The end
of the standard input ends the stall early. One process does it all, because starting a command for each step takes
longer than the shortest stalls.
"""
import ctypes
import fcntl
import os
import select
import subprocess
import sys
import time
from typing import NamedTuple

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
NFT = ctypes.CDLL("libnftables.so.1")
NFT.nft_ctx_new.restype = ctypes.c_void_p
CONTEXT = ctypes.c_void_p(NFT.nft_ctx_new(0))


class Part(NamedTuple):
    kind: str
    seconds: float
    what: list[str]


def now() -> int:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def switch(parts: list[Part], verb: str) -> None:
    """One transaction, so that no node is cut off before another."""
    commands = [f"{verb} element bridge fci {name} {{ {' . '.join(part.what)} }}"
                for kind, name in (("port", "frozen"), ("path", "blocked")) for part in parts if part.kind == kind]
    if commands and NFT.nft_run_cmd_from_buffer(CONTEXT, "\n".join(commands).encode()) != 0:
        raise OSError(f"nft refuses {commands}")


def set_links(parts: list[Part], state: str) -> None:
    commands = [subprocess.Popen(["ip", "-n", part.what[0], "link", "set", part.what[1], state])
                for part in parts if part.kind == "link"]
    if any([command.wait() for command in commands]):
        raise OSError(f"cannot set the links {state}")


def freeze(parts: list[Part], value: str) -> None:
    for part in parts:
        if part.kind == "cgroup":
            with open(f"{part.what[0]}/cgroup.freeze", "w", encoding="ascii") as freezer:
                freezer.write(value)


def control_disk(path: str, request: int) -> None:
    if not os.path.ismount(path):
        raise OSError(f"{path} is not a file system of its own")
    descriptor = os.open(path, os.O_RDONLY)
    try:
        fcntl.ioctl(descriptor, request, 0)
    finally:
        os.close(descriptor)


def main() -> None:
    parts = [Part(kind, float(seconds), what) for kind, seconds, *what in (word.split(",") for word in sys.argv[1:])]
    frozen_disks = []
    try:
        # Disks first, because each is flushed before it stands still.
        for part in parts:
            if part.kind == "disk":
                control_disk(part.what[0], FIFREEZE)
                frozen_disks.append(part)
        switch(parts, "add")
        set_links(parts, "down")
        begin = now()
        freeze(parts, "1")
        print(begin, flush=True)
        for seconds in sorted({part.seconds for part in parts}):
            select.select([sys.stdin], [], [], max(0, seconds - (now() - begin) / 1e9))
            due = [part for part in parts if part.seconds == seconds]
            # The network first, or a machine's first packets would be lost.
            switch(due, "delete")
            set_links(due, "up")
            freeze(due, "0")
            for part in due:
                if part.kind == "disk":
                    frozen_disks.remove(part)
                    control_disk(part.what[0], FITHAW)
        print(now(), flush=True)
    finally:
        for part in frozen_disks:
            control_disk(part.what[0], FITHAW)


main()
