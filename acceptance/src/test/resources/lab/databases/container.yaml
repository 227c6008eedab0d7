name: container
spec:
  safety: {takeover: TAKEOVER_LEASE_AND_FENCE}
  placement: {preferred_nodes: [n1, n2, n3]}
  resources:
    - id: ip
      ip_address: {address: 10.77.0.54/24}
    - id: disk
      file_system: {device: /dev/container, directory: /srv/container, type: ext4}
    - id: db
      dependency_expression: "[ip] and [disk]"
      systemd_unit: {unit: ledger.service}
