"""Keeps one CPU busy until the standard input ends, so that it cannot outlive its test."""
import select
import sys

print("busy", flush=True)
while not select.select([sys.stdin], [], [], 0)[0]:
    sum(range(1_000_000))
