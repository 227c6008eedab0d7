#!/usr/bin/python3
"""A replicated counter and its driver, as an example of the driver interface with `wait-for`.

Usage: counter.py DIRECTORY serve | counter.py DIRECTORY VERB [ARGUMENT...]

A client sends "add" to port 7000, and gets the new value once all copies of the set have stored it.
"""
import json
import os
import secrets
import socket
import socketserver
import sys
import threading
import time
from pathlib import Path
from typing import Any

PORT = 7000
stored = Path(sys.argv[1]) / os.environ["FCI_NODE"]
# Each entry of the log is the term of the primary that has added it.
data: dict[str, Any] = json.loads(stored.read_text()) if stored.exists() else {"id": "", "log": []}
state: dict[str, Any] = {"term": 0, "upstream": "", "set": ["nobody"], "followers": {}}
changed = threading.Condition()


def ask(host: str, *words: str) -> Any:
    with socket.create_connection((host, PORT), 30 if host == "localhost" else 1) as connection:
        connection.sendall(" ".join(words).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def store(**fields: object) -> None:
    data.update(fields)
    stored.with_suffix(".new").write_text(json.dumps(data))
    stored.with_suffix(".new").rename(stored)


def answer(verb: str, *words: str) -> object:
    if verb == "status":
        followers = [f"follower {name} {position}" for name, position in state["followers"].items()]
        role = "primary" if state["term"] else "standby"
        return "\n".join([f"role {role}", f"id {data['id']}", f"position {len(data['log'])}", *followers])
    if verb == "add" and state["term"]:
        store(log=[*data["log"], state["term"]])
        value = len(data["log"])
        return value if changed.wait_for(
            lambda: all(state["followers"].get(name, 0) >= value for name in state["set"]), 20) else None
    if verb == "pull" and state["term"] == int(words[0]):
        if words[1:]:
            state["followers"][words[1]] = int(words[2])
        return data["log"]
    if verb == "follow":
        state["upstream"] = ""
        if words[1:]:
            if ask(words[1], "pull", words[0])[:len(data["log"])] != data["log"]:
                return 10
            state["upstream"] = words
    elif verb == "rebuild":
        store(id="")
        store(log=ask(words[1], "pull", words[0]), id="c" + secrets.token_hex(4))
    elif verb == "adopt":
        store(id="c" + secrets.token_hex(4))
    elif verb == "promote":
        state.update(term=int(words[0]), upstream="", followers={})
    elif verb == "demote":
        state.update(term=0, set=["nobody"])
    elif verb == "wait-for":
        state["set"] = words[1:]
    else:
        return None
    return ""


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        words = self.rfile.readline().decode().split()
        with changed:
            reply = answer(*words)
            changed.notify_all()
        self.wfile.write(json.dumps(reply).encode() + b"\n")


def replicate() -> None:
    while True:
        time.sleep(0.02)
        upstream = state["upstream"]
        try:
            log = upstream and ask(upstream[1], "pull", upstream[0], data["id"], str(len(data["log"])))
        except (OSError, ValueError):
            continue
        with changed:
            if log and state["upstream"] is upstream and log != data["log"]:
                store(log=log)


if sys.argv[2] == "serve":
    threading.Thread(target=replicate, daemon=True).start()
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer(("", PORT), Handler).serve_forever()
result = ask("localhost", sys.argv[2], os.environ.get("FCI_TERM", "0"), *sys.argv[3:])
if result == 10:
    sys.exit(10)
print(result)
