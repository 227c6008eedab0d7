"""Creates the group "hello", and prints where it runs until it is deleted."""
import argparse
import os
import sys

import grpc
from fci.v1 import group_pb2, group_pb2_grpc

from fci_cluster import Cluster, OperationFailed, reason

GROUP = group_pb2.Group(name="groups/hello", spec={
    "placement": {"preferred_nodes": ["n1", "n2"]},
    "resources": [{"id": "process", "process": {"command": ["/bin/sleep", "infinity"]}}]})


def create(cluster: Cluster) -> None:
    try:
        created = cluster.call(group_pb2_grpc.GroupServiceStub, "CreateGroup",
                               group_pb2.CreateGroupRequest(group=GROUP))
    except grpc.RpcError as error:
        if reason(error) != "GROUP_EXISTS":
            raise
        print("hello was created earlier (GROUP_EXISTS)")
    else:
        cluster.wait(created.operation, seconds=60)
        print("hello is created")


def follow(cluster: Cluster) -> None:
    epoch = 0
    for group in cluster.watch_group(GROUP.name):
        if group.status.state == group_pb2.GroupStatus.STATE_ONLINE and group.status.owner_epoch > epoch:
            epoch = group.status.owner_epoch
            print(f"hello is online on {group.status.owner} under epoch {epoch}", flush=True)
    print("hello is deleted")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--no-watch", action="store_true", help="only create the group")
    arguments = parser.parse_args()
    if not {"FCI_ENDPOINTS", "FCI_TLS_DIR"} <= os.environ.keys():
        parser.error('set FCI_ENDPOINTS and FCI_TLS_DIR, as eval "$(./scripts/three-nodes env)" does')
    try:
        cluster = Cluster()
        create(cluster)
        if not arguments.no_watch:
            follow(cluster)
    except grpc.RpcError as error:
        sys.exit(f"{reason(error) or error.code().name}: {error.details()}")
    except (OperationFailed, OSError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
