# shellcheck shell=bash
# Runs as all there is on a machine that has FCI from its package: a cluster of one node brings an instance online, and a client gets
# its page. The emulated CPU is slow, so the node has the longest lease.
systemd-sysusers fci.conf && systemd-tmpfiles --create fci.conf
uname -r
sed -e 's/^nodes:.*/nodes: {n1: 127.0.0.1}/' -e '$a profile: wan' -e '/^tls:/d' \
  -e 's/^cluster_key:.*/insecure: true/' /usr/share/doc/fci/examples/node.yaml > /etc/fci/node.yaml
ip link add fci0 type dummy && ip address add 10.77.0.11/24 dev fci0 && ip link set fci0 up
/usr/lib/fci/bin/fci-node --config /etc/fci/node.yaml > >(tee /tmp/log) 2>&1 &
node=$!
# By its log, until it has rehearsed: a command that asks again and again would take half of this machine.
until grep -qs ' Rehearsal: ' /tmp/log; do
  kill -0 "$node" 2> /dev/null || { wait "$node"; exit; }
  sleep 1
done
mkdir /tmp/pages && echo 'the page of web' > /tmp/pages/index.html
# The command may run out of time here although the group is made; the page decides.
fci create web --ip 10.77.0.50/24 --process '/bin/busybox httpd -f -p 8080 -h /tmp/pages' --memory-max 64M --pids-max 20
timeout 120 sh -c 'until busybox wget -q -O - http://10.77.0.50:8080/ 2> /dev/null; do sleep 1; done' || exit 1
for _ in 1 2 3 4 5; do fci history web && break; done
find /sys/fs/cgroup/fci -path '*/web*' \( -name memory.max -o -name pids.max \) -exec grep -H . {} +
kill "$node"
wait "$node"
