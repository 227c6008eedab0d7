# shellcheck shell=bash
# Sourced in an emulated machine, where it is /start-node.sh. Starts a cluster of one node, whose process is $node.
# The emulated CPU is slow, so the node has the longest lease.
systemd-sysusers fci.conf && systemd-tmpfiles --create fci.conf
uname -r
sed -e 's/^nodes:.*/nodes: {n1: 127.0.0.1}/' -e '$a profile: wan' -e '/^tls:/d' \
  -e 's/^cluster_key:.*/insecure: true/' /usr/share/doc/fci/examples/node.yaml > /etc/fci/node.yaml
ip link add fci0 type veth peer name client0 && ip link set client0 up
ip address add 10.77.0.11/24 dev fci0 && ip link set fci0 up
/usr/lib/fci/bin/fci-node --config /etc/fci/node.yaml > >(tee /tmp/log) 2>&1 &
node=$!
# By its log, until it has rehearsed: a command that asks again and again would take half of this machine.
until grep -qs ' Rehearsal: ' /tmp/log; do
  kill -0 "$node" 2> /dev/null || { wait "$node"; exit; }
  sleep 1
done
