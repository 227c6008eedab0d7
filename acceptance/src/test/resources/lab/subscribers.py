"""Thousands of clients that only listen, and their server.

Usage: subscribers.py serve PORT ADDRESS...
         Keeps its connections open on dual-stack sockets, and repeats what it is told.
       subscribers.py listen PORT COUNT ADDRESS...
         Prints "connected" once it has COUNT connections to each address, and "reset" once all of them are reset.
"""
import resource
import selectors
import socket
import sys

IP_FREEBIND = 15


def serve(port: int, addresses: list[str]) -> None:
    selector = selectors.DefaultSelector()
    servers = set()
    # Other groups use this port on their own addresses.
    for address in addresses:
        server = socket.socket(socket.AF_INET6)
        server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        server.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
        server.bind((address if ":" in address else "::ffff:" + address, port))
        server.listen(4096)
        selector.register(server, selectors.EVENT_READ, server)
        servers.add(server)
    while True:
        for key, _ in selector.select():
            if key.data in servers:
                accepted, _ = key.data.accept()
                selector.register(accepted, selectors.EVENT_READ, accepted)
            elif not repeat(key.data):
                selector.unregister(key.data)
                key.data.close()


def repeat(connection: socket.socket) -> bool:
    try:
        data = connection.recv(4096)
        connection.sendall(data)
    except ConnectionError:
        return False
    return bool(data)


def listen(port: int, count: int, addresses: list[str]) -> None:
    connections = [socket.create_connection((address, port), 10) for address in addresses for _ in range(count)]
    print("connected", flush=True)
    for connection in connections:
        connection.settimeout(None)
        try:
            sys.exit(f"received {connection.recv(1)!r} instead of a reset")
        except ConnectionResetError:
            connection.close()
    print("reset", flush=True)


def main() -> None:
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    if sys.argv[1] == "serve":
        serve(int(sys.argv[2]), sys.argv[3:])
    else:
        listen(int(sys.argv[2]), int(sys.argv[3]), sys.argv[4:])


main()
