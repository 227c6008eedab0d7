# shellcheck shell=bash
# Sourced on a lab's host. Debian's Patroni with etcd and vip-manager, and a stand-in for their systemd units.
version=$(ls /etc/postgresql)
config=/etc/patroni/$version-main.yml
own=10.77.0.1${HOSTNAME#n}

start_in_background() { # NAME COMMAND...
  setsid "${@:2}" < /dev/null >> "/var/log/postgresql/$1.log" 2>&1 &
  echo $! > "/run/postgresql/$1.unit"
}

configure_patroni() {
  local template
  template=$(< /etc/patroni/config.yml.in)
  mount -t tmpfs tmpfs /etc/patroni
  mount -t tmpfs tmpfs /etc/systemd/system
  mkdir /etc/systemd/system/multi-user.target.wants
  echo "$template" > /etc/patroni/config.yml.in
  printf 'etcd:\n  host: %s:2379\n' "$own" > /etc/patroni/dcs.yml
  pg_createconfig_patroni --hostip="$own" --network=10.77.0.0/24 "$version" main
  sed -i 's,^      pg_hba:,&\n      - host all postgres samenet trust,' "$config"
  start_in_background etcd etcd --enable-v2 --name "$HOSTNAME" --data-dir /run/postgresql/etcd \
    --initial-cluster n1=http://10.77.0.11:2380,n2=http://10.77.0.12:2380,n3=http://10.77.0.13:2380 \
    --listen-peer-urls "http://$own:2380" --initial-advertise-peer-urls "http://$own:2380" \
    --listen-client-urls "http://$own:2379" --advertise-client-urls "http://$own:2379"
}

systemctl() { # enable|disable --now UNIT
  local link=/etc/systemd/system/multi-user.target.wants/$3.service pid
  if [ "$1" = disable ]; then
    rm -f "$link"
    pid=$(< "/run/postgresql/$3.unit")
    kill "$pid"
    while [ -e "/proc/$pid/exe" ]; do sleep 0.05; done
  elif [ "$3" = vip-manager ]; then
    start_in_background "$3" vip-manager --ip 10.77.0.51 --netmask 24 --interface eth0 --trigger-value "$HOSTNAME" \
      --trigger-key "/postgresql-common/$version-main/leader" --dcs-type etcd --dcs-endpoints "http://$own:2379"
  else
    ln -s /lib/systemd/system/patroni@.service "$link"
    start_in_background "$3" setpriv --reuid=postgres --regid=postgres --init-groups \
      env HOME=/var/lib/postgresql /usr/bin/patroni "$config"
  fi
}
