"""A small client for FCI: mutual TLS, several endpoints, retries, waits and watches."""
import logging
import os
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
from fci.v1 import operation_pb2, operation_pb2_grpc, watch_pb2, watch_pb2_grpc

RETRY_SECONDS = 30
ATTEMPT_SECONDS = 8
POLL_SECONDS = 5
PAUSE_SECONDS = 0.2
RETRIABLE = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED)
# Pings end a watch on a machine that has crashed without closing its connections.
OPTIONS = [("grpc.keepalive_time_ms", 10_000), ("grpc.keepalive_timeout_ms", 2_000),
           ("grpc.http2.max_pings_without_data", 0), ("grpc.max_reconnect_backoff_ms", 1_000),
           ("grpc.enable_http_proxy", 0)]


def reason(error: grpc.RpcError) -> str:
    """A name from errors.proto, such as GROUP_EXISTS; empty if no node has answered."""
    return dict(error.trailing_metadata() or ()).get("fci-reason", "")


class OperationFailed(Exception):
    pass


class Cluster:
    def __init__(self) -> None:
        """Reads FCI_ENDPOINTS, a list of HOST:PORT, and FCI_TLS_DIR."""
        tls = Path(os.environ["FCI_TLS_DIR"])
        credentials = grpc.ssl_channel_credentials(
            *((tls / name).read_bytes() for name in ("ca.pem", "client.key", "client.pem")))
        self.channels = [grpc.secure_channel(endpoint.strip(), credentials, OPTIONS)
                         for endpoint in os.environ["FCI_ENDPOINTS"].split(",")]

    def call(self, stub: Any, method: str, request: Any) -> Any:
        """Tries the nodes in turn. A write is applied at most once, because all attempts have one request ID.

        After an error with a RETRIABLE code, a write may still take effect: repeat it with the same request object.
        """
        if hasattr(request, "request_id") and not request.request_id:
            request.request_id = str(uuid.uuid4())
        deadline = time.monotonic() + RETRY_SECONDS
        headers: list[tuple[str, str]] = []
        while True:
            try:
                return getattr(stub(self.channels[0]), method)(request, timeout=ATTEMPT_SECONDS, metadata=headers)
            except grpc.RpcError as error:
                if error.code() not in RETRIABLE or time.monotonic() > deadline:
                    raise
                # A refusal of the next attempt then also holds for this one.
                headers = [("fci-final-answer", "true")]
                self._use_next_node()

    def wait(self, operation: Any, seconds: float) -> None:
        """Returns when the operation has succeeded. It continues after a TimeoutError."""
        states = operation_pb2.Operation
        deadline = time.monotonic() + seconds
        request = operation_pb2.WaitOperationRequest(name=operation.name)
        while operation.state in (states.STATE_UNSPECIFIED, states.STATE_PENDING, states.STATE_RUNNING):
            left = deadline - time.monotonic()
            if left <= 0:
                raise TimeoutError(f"{operation.name} is still running")
            # Without a timeout, WaitOperation returns at once.
            request.timeout.FromMilliseconds(int(min(left, POLL_SECONDS) * 1000))
            operation = self.call(operation_pb2_grpc.OperationServiceStub, "WaitOperation", request).operation
        if operation.state != states.STATE_SUCCEEDED:
            raise OperationFailed(f"{operation.name}: {states.State.Name(operation.state)} {operation.failure.message}")

    def watch_group(self, name: str) -> Iterator[Any]:
        """Yields each state of "groups/NAME" until the group no longer exists."""
        kinds = watch_pb2.WatchResponse
        request = watch_pb2.WatchRequest(names=[name], kinds=["OBJECT_KIND_GROUP"])
        deadline = time.monotonic() + RETRY_SECONDS
        while True:
            exists = request.start_revision > 0
            level = logging.DEBUG
            stream = watch_pb2_grpc.WatchServiceStub(self.channels[0]).Watch(request)
            try:
                for response in stream:
                    level = logging.WARNING
                    for change in response.changes:
                        exists = change.type == watch_pb2.Change.TYPE_PUT
                        if exists:
                            yield change.object.group
                    # Half a snapshot cannot be resumed.
                    if response.kind != kinds.KIND_SNAPSHOT:
                        if not exists:
                            return
                        request.start_revision = response.header.revision + 1
                    deadline = time.monotonic() + RETRY_SECONDS
            except grpc.RpcError as error:
                if reason(error) == "REVISION_COMPACTED":
                    request.start_revision = 0
                elif time.monotonic() > deadline or not (error.code() in RETRIABLE or reason(error) == "SLOW_CONSUMER"):
                    raise
                logging.log(level, "the watch ended with %s; resuming at revision %d",
                            reason(error) or error.code().name, request.start_revision)
            finally:
                stream.cancel()
            self._use_next_node()

    def _use_next_node(self) -> None:
        self.channels.append(self.channels.pop(0))
        time.sleep(PAUSE_SECONDS)
