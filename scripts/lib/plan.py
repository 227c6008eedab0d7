#!/usr/bin/env python3
"""Checks what `three-nodes up` was asked for and prints the lab as variables of bash, or one sentence on stderr.

Usage: plan.py NODES NAMES NET ZONE PROFILE TLS CLUSTER SECOND_NET (NODES, NAMES, PROFILE, SECOND_NET may be empty)
       plan.py add NAME NUMBER NET SECOND_NET (the variables of one more machine)
"""
import ipaddress
import re
import sys
import uuid

LABEL = re.compile(r"[a-z]([a-z0-9-]{0,61}[a-z0-9])?")
# The cluster itself has no such limit; the bridge lies in one address range and one machine runs it all.
SIZES = (1, 3, 5, 7)
MAX_MACHINES = 89
FIRST_HOST, CLIENT_HOST = 11, 100
NET6 = ipaddress.ip_network("fd77::/64")


def die(sentence):
    sys.exit(f"three-nodes: {sentence}")


def check_name(name: str) -> None:
    if not LABEL.fullmatch(name) or name in ("sw", "client"):
        die(f"'{name}' cannot name a node: use a-z, 0-9 and '-', beginning with a letter; not 'sw' or 'client'")


def node_names(nodes, names):
    if names:
        chosen = names.split(",")
        if nodes and nodes != str(len(chosen)):
            die(f"--nodes {nodes}, but --names gives {len(chosen)} names")
    else:
        if nodes and nodes not in map(str, SIZES):
            die(f"--nodes must be 1, 3, 5 or 7, not '{nodes}'")
        chosen = [f"n{i}" for i in range(1, int(nodes or 3) + 1)]
    if len(chosen) not in SIZES:
        die(f"a cluster has 1, 3, 5 or 7 nodes, not {len(chosen)}")
    for name in chosen:
        check_name(name)
    if len(set(chosen)) < len(chosen):
        die("two nodes have one name")
    return chosen


def network(text):
    try:
        net = ipaddress.IPv4Network(text)
    except ValueError as e:
        die(f"--net '{text}' is not an IPv4 network: {e}")
    if net.num_addresses <= CLIENT_HOST + 1:
        die(f"--net '{text}' is too small: the client is host {CLIENT_HOST}, so a /25 is the least")
    return net


def print_machine(name: str, number: int, net_text: str, second_text: str) -> None:
    print(f"number[{name}]={number}")
    for variable, text in (("address", net_text), ("second", second_text)):
        if text:
            net = network(text)
            print(f"{variable}[{name}]={net[FIRST_HOST + number - 1]}/{net.prefixlen}")
    print(f"address6[{name}]={NET6[0x10 + number]}/64")


def add(name: str, number: str, net_text: str, second_text: str) -> None:
    check_name(name)
    if int(number) > MAX_MACHINES:
        die(f"the lab has addresses for {MAX_MACHINES} machines")
    print(f"names+=({name})")
    print_machine(name, int(number), net_text, second_text)


def main(nodes, names, net_text, zone, profile, tls, cluster, second_text=""):
    chosen, net = node_names(nodes, names), network(net_text)
    if second_text and network(second_text).overlaps(net):
        die("--second-net overlaps --net")
    labels = zone.split(".")
    if len(labels) < 2 or not all(re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", x) for x in labels):
        die(f"--zone '{zone}' is not a DNS zone like 'fci.test'")
    if profile not in ("", "fast", "lan", "vm", "relaxed", "safe", "wan"):
        die(f"--profile must be fast, lan, vm, relaxed, safe or wan, not '{profile}'")
    print(f"names=({' '.join(chosen)})")
    print("declare -gA number address address6 second witness")
    for i, name in enumerate(chosen):
        print_machine(name, i + 1, net_text, second_text)
    print(f"second_net={network(second_text) if second_text else ''}")
    print(f"net={net} zone={zone} profile={profile} tls={tls} cluster={cluster} cluster_id={uuid.uuid4()}")
    print(f"client={net[CLIENT_HOST]}/{net.prefixlen} client6={NET6[0x100]}/64")


if sys.argv[1] == "add" and len(sys.argv) == 6:
    add(*sys.argv[2:])
else:
    main(*sys.argv[1:])
