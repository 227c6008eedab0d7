# shellcheck shell=bash
# Runs as all there is on a machine that has FCI from its package: a cluster of one node brings an instance online, and a client gets
# its page.
# shellcheck source=acceptance/src/test/resources/lab/start-node.sh
. /start-node.sh
mkdir /tmp/pages && echo 'the page of web' > /tmp/pages/index.html
# The command may run out of time here although the group is made; the page decides.
fci create web --ip 10.77.0.50/24 --process '/bin/busybox httpd -f -p 8080 -h /tmp/pages' --memory-max 64M --pids-max 20
timeout 120 sh -c 'until busybox wget -q -O - http://10.77.0.50:8080/ 2> /dev/null; do sleep 1; done' || exit 1
for _ in 1 2 3 4 5; do fci history web && break; done
find /sys/fs/cgroup/fci -path '*/web*' \( -name memory.max -o -name pids.max \) -exec grep -H . {} +
kill "$node"
wait "$node"
