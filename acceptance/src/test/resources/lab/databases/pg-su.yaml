name: pg-su
spec:
  safety: {takeover: TAKEOVER_LEASE_AND_FENCE}
  placement: {preferred_nodes: [n1, n2, n3]}
  resources:
    - id: ip
      ip_address: {address: 10.77.0.52/24}
    - id: disk
      file_system: {device: /dev/vg0/pg-su, directory: /srv/pg-su, type: btrfs}
    - id: db
      dependency_expression: "[ip] and [disk]"
      process:
        command:
          - /usr/bin/su
          - "-"
          - postgres
          - -c
          - /usr/lib/postgresql/15/bin/pg_ctl -D /srv/pg-su/data -l /var/log/postgresql/pg-su.log start
        stop_command: [/usr/bin/su, "-", postgres, -c, /usr/lib/postgresql/15/bin/pg_ctl -D /srv/pg-su/data stop]
        forking: true
        pid_file: /srv/pg-su/data/postmaster.pid
