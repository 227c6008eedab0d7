# shellcheck shell=bash disable=SC2154
# Sourced by peer-node. keepalived moves only the address, so the service runs on every node. A 1 in the file "resign" gives the address up.
echo 0 > "$home/run/resign"
rank=${number[$node]}
global='' instance=''
if [ "$settings" = tuned ]; then
  global='vrrp_version 3' instance=$'nopreempt\n  advert_int 0.1'
fi
cat > "$home/keepalived.conf" <<CONF
global_defs {
  $global
}
track_file resign {
  file $home/run/resign
  weight 0
}
vrrp_instance bench {
  state BACKUP
  interface eth0
  virtual_router_id 1
  priority $((175 - 25 * rank))
  $instance
  track_file {
    resign
  }
  virtual_ipaddress {
    $(sed 's|$|/32|' "$shared/service-address")
  }
}
CONF
perl "$shared/bench-service.pl" &
keepalived --dont-fork --vrrp --log-console --no-syslog --use-file "$home/keepalived.conf" &
