name: mariadb
spec:
  safety: {takeover: TAKEOVER_LEASE_AND_FENCE}
  placement: {preferred_nodes: [n1, n2, n3]}
  resources:
    - id: ip
      ip_address: {address: 10.77.0.53/24}
    - id: disk
      # Without nouuid, the kernel that the machines share would itself prevent a second mount.
      file_system: {device: /dev/mariadb, directory: /srv/mariadb, type: xfs, options: nouuid}
    - id: db
      dependency_expression: "[ip] and [disk]"
      ocf:
        agent: heartbeat:mysql
        parameters: {datadir: /srv/mariadb/data}
      policy: {start_timeout: 2m, stop_timeout: 2m}
