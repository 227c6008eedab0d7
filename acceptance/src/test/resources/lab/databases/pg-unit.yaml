name: pg-unit
spec:
  safety: {takeover: TAKEOVER_LEASE_AND_FENCE}
  placement: {preferred_nodes: [n1, n2, n3]}
  resources:
    - id: ip
      ip_address: {address: 10.77.0.51/24}
    - id: disk
      file_system: {device: /dev/pg-unit, directory: /var/lib/postgresql/15, type: ext4}
    - id: db
      dependency_expression: "[ip] and [disk]"
      systemd_unit: {unit: postgresql@15-main.service}
