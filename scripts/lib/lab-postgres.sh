# shellcheck shell=bash disable=SC2154
# Sourced after lab-node.sh. Gives each host of a lab its own PostgreSQL directories, and an empty cluster there.

# Prints the newest version that is installed from the distribution's packages.
postgres_version() {
  find /usr/lib/postgresql -path '*/bin/postgres' 2> /dev/null | cut -d / -f 5 | sort -n | tail -n 1 | grep .
}

# Debian would create and start a cluster on this machine.
need_postgres() {
  ! postgres_version > /dev/null || return 0
  local setting=/etc/postgresql-common/createcluster.d/fci-lab.conf status=0
  need pg_createcluster:postgresql-common
  mkdir -p "${setting%/*}"
  echo 'create_main_cluster = false' > "$setting"
  need /usr/lib/postgresql/none:postgresql || status=$?
  rm "$setting"
  return $status
}

# postgres_mounts NODE [SIZE]: writes the script that the node runs at each boot. With SIZE, its data is on a disk.
postgres_mounts() {
  local node=$1 own=$store/postgres/$1
  mkdir -p "$own/etc" "$own/data" /etc/postgresql /run/postgresql /var/log/postgresql
  if [ -n "${2:-}" ]; then
    truncate -s "$2" "$own/disk"
    mkfs.ext4 -qF "$own/disk"
  fi
  cat > "$(home_of "$node")/mounts.sh" <<SCRIPT
mount --bind $own/etc /etc/postgresql
for directory in /run/postgresql /var/log/postgresql /dev/shm; do mount -t tmpfs -o mode=1777 tmpfs \$directory; done
if [ -e $own/disk ]; then
  # The kernel releases the file system of a crashed node a moment after its last process.
  for _ in \$(seq 100); do [ -n "\$(losetup --associated $own/disk)" ] || break; sleep 0.1; done
  mount -o loop $own/disk /var/lib/postgresql
else
  mount --bind $own/data /var/lib/postgresql
fi
chown postgres:postgres /var/lib/postgresql
SCRIPT
}

# add_postgres [--disk SIZE]
add_postgres() {
  local node version hosts=() pids=() pid
  [[ $# == 0 || ($# == 2 && $1 == --disk) ]] || die "usage: postgres [--disk SIZE]"
  need_postgres
  [ $# = 0 ] || need mkfs.ext4:e2fsprogs
  version=$(postgres_version)
  for node in "${names[@]}"; do
    [[ -z ${witness[$node]:-} && ! -e $(home_of "$node")/mounts.sh ]] || continue
    hosts+=("$node")
    postgres_mounts "$node" "${2:-}"
    in_node "$node" sh -e "$(home_of "$node")/mounts.sh"
    in_node "$node" env LC_ALL=C.UTF-8 pg_createcluster "$version" main --port 5432 --start-conf manual > /dev/null &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || die "pg_createcluster failed"; done
  for node in "${hosts[@]}"; do
    echo "host all all $net trust" >> "$store/postgres/$node/etc/$version/main/pg_hba.conf"
  done
  echo "the PostgreSQL cluster $version/main is on ${hosts[*]}, stopped; it trusts all clients in $net"
}
