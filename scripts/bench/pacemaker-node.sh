# shellcheck shell=bash disable=SC2154
# Sourced by peer-node. Corosync and Pacemaker without fencing, with a group of the address and the service.
token=
[ "$settings" != tuned ] || token=$'token: 500\n  token_coefficient: 0'

# Pacemaker reboots a machine on which it panics, and this kernel is the host's.
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
cp -a /usr/lib/ocf/resource.d /tmp/agents
install -D "$shared/bench-agent" /tmp/agents/bench/service
mount --bind /tmp/agents /usr/lib/ocf/resource.d
for directory in /etc/corosync /var/log; do mount -t tmpfs tmpfs "$directory"; done
for program in corosync pacemaker; do
  mkdir -p "$lab/data/$node/$program"
  mount --bind "$lab/data/$node/$program" "/var/lib/$program"
done
install -d -o hacluster -g haclient /var/lib/pacemaker/{,cib,pengine,cores} /var/log/pacemaker /run/resource-agents

{
  cat <<CONF
totem {
  version: 2
  cluster_name: bench
  $token
}
quorum {
  provider: corosync_votequorum
}
system {
  move_to_root_cgroup: no
}
resources {
  watchdog_device: off
}
logging {
  to_stderr: yes
  to_syslog: no
}
nodelist {
CONF
  for member in "${names[@]}"; do
    printf 'node {\n name: %s\n nodeid: %s\n ring0_addr: %s\n}\n' "$member" "${number[$member]}" "${address[$member]%/*}"
  done
  echo '}'
} > /etc/corosync/corosync.conf

# The dc-deadtime shortens only the first election, which is not measured. The stickiness keeps the group from a node that returns.
[ -e /var/lib/pacemaker/cib/cib.xml ] || install -m 600 -o hacluster -g haclient /dev/stdin /var/lib/pacemaker/cib/cib.xml <<CIB
<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
        <nvpair id="deadtime" name="dc-deadtime" value="3s"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <group id="bench">
        <meta_attributes id="meta"><nvpair id="stickiness" name="resource-stickiness" value="100"/></meta_attributes>
        <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="of-address"><nvpair id="ip" name="ip" value="$(cat "$shared/service-address")"/></instance_attributes>
          <operations><op id="address-monitor" name="monitor" interval="10s"/></operations>
        </primitive>
        <primitive id="service" class="ocf" provider="bench" type="service">
          <instance_attributes id="of-service"><nvpair id="script" name="script" value="$shared/bench-service.pl"/></instance_attributes>
          <operations><op id="service-monitor" name="monitor" interval="10s"/></operations>
        </primitive>
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
CIB

corosync -f &
timeout 30 sh -c 'until corosync-cmapctl -g runtime.config.totem.token; do sleep 0.2; done'
PCMK_logfacility=none pacemakerd &
