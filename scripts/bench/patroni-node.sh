# shellcheck shell=bash disable=SC2154
# Sourced by peer-node. Patroni in strict synchronous mode with its shortest timeouts, etcd and vip-manager.
own=${address[$node]%/*} data=$lab/data/$node/patroni endpoints=''
for member in "${names[@]}"; do endpoints+=,${address[$member]%/*}:2379; done
sizes=''
[ "$settings" != large ] || sizes=', shared_buffers: 2GB, max_connections: 300'
install -d -o postgres "$data" /run/postgresql
cat > "$data/patroni.yaml" <<YAML
scope: bench
name: $node
etcd: {hosts: "${endpoints#,}"}
restapi: {listen: "$own:8008", connect_address: "$own:8008"}
watchdog: {mode: "off"}
bootstrap:
  initdb: [{locale: C.UTF-8}]
  pg_hba: [local all all peer, host all all $net trust,
    host replication all $net trust, host replication all 127.0.0.1/32 trust]
  dcs:
    ttl: 20
    loop_wait: 1
    retry_timeout: 3
    master_start_timeout: 0
    synchronous_mode: true
    synchronous_mode_strict: true
    synchronous_node_count: 2
    postgresql: {use_pg_rewind: true, parameters: {wal_retrieve_retry_interval: 100ms, wal_keep_size: 1GB$sizes}}
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $own:5432
  data_dir: $data/data
  bin_dir: $(find /usr/lib/postgresql -mindepth 2 -maxdepth 2 -name bin | sort -V | tail -n 1)
  pgpass: $data/pgpass
  use_unix_socket: true
  parameters: {unix_socket_directories: /run/postgresql}
  authentication: {superuser: {username: postgres}, replication: {username: replicator, password: bench}}
YAML
# This release of vip-manager reads only the second version of etcd's API.
export ETCD_ENABLE_V2=true
# shellcheck source=scripts/bench/etcd-node.sh
. "$lab/dist/bin/etcd-node.sh"
(cd / && exec setpriv --reuid=postgres --regid=postgres --init-groups env HOME="$data" patroni "$data/patroni.yaml") &
while :; do
  vip-manager --ip "${own%.*}.51" --netmask "${net#*/}" --interface eth0 \
    --trigger-key /service/bench/leader --trigger-value "$node" \
    --dcs-type etcd --dcs-endpoints "http://$own:2379" --interval 100 > /dev/null 2>&1 || sleep 0.1
done &
