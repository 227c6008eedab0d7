# shellcheck shell=bash disable=SC2154
# Sourced by peer-node. A member of etcd with its default settings, and with its data where a node of FCI has its own.
members='' url=http://${address[$node]%/*}
for member in "${names[@]}"; do members+=,$member=http://${address[$member]%/*}:2380; done
etcd --name "$node" --data-dir "$lab/data/$node/etcd" --initial-cluster "${members#,}" \
  --listen-peer-urls "$url:2380" --initial-advertise-peer-urls "$url:2380" \
  --listen-client-urls "$url:2379" --advertise-client-urls "$url:2379" &
