# shellcheck shell=bash disable=SC2154,SC2034
# Sourced after lab.sh. A lab without privileges: daemons on loopback addresses, with all their files in $lab.
# shellcheck source=scripts/lib/lab-tls.sh
. "$here/lib/lab-tls.sh"

lab=$loopback_lab zone=fci.test api_port=17400 dns_port=15353
declare -A address address6 number

load_loopback() {
  local node
  [ -e "$lab" ] || die "no cluster is up; start one with ./scripts/three-nodes up"
  [[ -O $lab && ! -L $lab ]] || die "$lab belongs to another user; set FCI_LAB_DIR to a new path"
  [ -e "$lab/loopback.env" ] || die "$lab holds no cluster; remove it, or set FCI_LAB_DIR to a new path"
  # shellcheck disable=SC1091
  . "$lab/loopback.env"
  for node in "${names[@]}"; do
    number[$node]=${node#n} address[$node]=$loopback_net.${node#n}
  done
}

# Each directory gets its own 127.X.Y.0/24, which is the same each time unless it is in use.
free_network() {
  local sum try net
  read -r sum _ < <(cksum <<< "$lab")
  for ((try = sum; try < sum + 100; try++)); do
    net=127.$((try / 256 % 250 + 1)).$((try % 256))
    python3 -c 'import socket, sys
for host in range(1, 8): socket.create_server((f"{sys.argv[1]}.{host}", int(sys.argv[2]))).close()' \
      "$net" "$api_port" 2> /dev/null && echo "$net" && return 0
  done
  die "another program uses port $api_port on all addresses"
}

# lab_up [NODES [PROFILE [DIST]]]: $lab is a new directory that only this user can read.
lab_up() {
  local node net id
  need python3:python3 jq:jq openssl:openssl setsid:util-linux flock:util-linux
  net=$(free_network)
  echo "loopback_net=$net names=($(seq -s ' ' -f n%g "${1:-3}"))" > "$lab/loopback.env"
  load_loopback
  # A build may replace the original while the nodes run.
  cp -a "${3:-$here/../dist}/." "$lab/dist"
  [ -x "$lab/dist/bin/fci-node" ] || die "programs cannot run in $lab; set FCI_LAB_DIR to a new path"
  make_tls
  id=$(< /proc/sys/kernel/random/uuid)
  for node in "${names[@]}"; do
    mkdir -p "$lab/$node/run" "$lab/$node/data"
    node_file "$node" "$id" "${2:-vm}" > "$lab/$node/fci.yaml"
  done
  start_all
}

start_all() {
  local node started
  started=$(now)
  for node in "${names[@]}"; do
    ! is_running "$node" || continue
    lab_start "$node"
    echo "$node started at ${address[$node]}"
  done
  for node in "${names[@]}"; do
    every=0.2 until_deadline 90 is_up "$node" || die "$node is not up after 90 s: $(tail -n 5 "$lab/$node/log")"
  done
  echo "every node is up after $(since "$started"), with the profile" \
    "$(lab_fci status -o json | jq -r '[.nodes[].status.profile // empty] | unique | join(", ")')"
}

# node_file NODE CLUSTER_ID PROFILE
node_file() {
  local peer
  cat <<YAML
cluster: {name: loopback, id: $2}
node: $1
nodes:
$(for peer in "${names[@]}"; do echo "  $peer: ${address[$peer]}"; done)
ports: {api: $api_port, raft: 17401, lease: 17402, http: 17403, dns: $dns_port}
data: $lab/$1/data
run: $lab/$1/run
zone: $zone
profile: $3
self_fence: kill
demo_loopback: true
cluster_key: $lab/tls/cluster.key
tls: {ca: $lab/tls/ca.pem, certificate: $lab/tls/$1.pem, key: $lab/tls/$1.key}
YAML
}

# The supervisor inherits the lock, so its recorded ID is valid for as long as the lock is held.
lab_start() {
  local home=$lab/$1
  {
    flock --wait 1 9 || die "node $1 is already running"
    [ ! -e "$home/log" ] || cat "$home/log" >> "$home/log.earlier"
    : > "$home/log"
    env -C / setsid python3 "$here/lib/loopback_node.py" "$lab/dist/bin/fci-node" --config "$home/fci.yaml" \
      < /dev/null >> "$home/log" 2>&1 &
    echo $! > "$home/pid"
    disown
  } 9>> "$home/lock"
}

is_running() {
  [ -e "$lab/$1/lock" ] && ! flock --shared --nonblock "$lab/$1/lock" true
}

# has_logged NODE TEXT: each query of the cluster would start a JVM beside those that are awaited.
has_logged() {
  is_running "$1" || die "$1 exited: $(tail -n 3 "$lab/$1/log")"
  grep -q "$2" "$lab/$1/log"
}

is_up() { has_logged "$1" 'this node is up as incarnation'; }

# lab_kill NODE...
lab_kill() {
  local node running=()
  for node in "$@"; do
    ! is_running "$node" || running+=("$node")
  done
  for node in "${running[@]}"; do
    kill -TERM "$(< "$lab/$node/pid")" 2> /dev/null || ! is_running "$node" || die "cannot signal node $node"
  done
  for node in "${running[@]}"; do
    flock --shared --wait 60 "$lab/$node/lock" true \
      || die "processes of $node are left after 60 s, below process $(< "$lab/$node/pid")"
  done
}

lab_down() {
  lab_kill "${!address[@]}"
  keep_logs "$lab" 'n*/log*'
  rm -rf "$lab"
}

# on_all_nodes PORT
on_all_nodes() {
  local node list=
  for node in "${names[@]}"; do list+=,${address[$node]}:$1; done
  echo "${list#,}"
}

lab_address() { echo "$loopback_net.50/8"; }
lab_fci() { FCI_ENDPOINTS=$(on_all_nodes $api_port) FCI_TLS_DIR=$lab/tls "$lab/dist/bin/fci" "$@"; }
lab_client() { exec python3 "$@"; }
lab_dns() { on_all_nodes $dns_port; }
