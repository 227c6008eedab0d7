name: stateless
spec:
  placement: {preferred_nodes: [n1, n2, n3]}
  resources:
    - id: container
      systemd_unit: {unit: worker.service}
    - id: su
      process: {command: [/usr/bin/su, "-", postgres, -c, sleep 86402]}
