# The .deb or .rpm on the control machine.
fci_package: ""
# Every machine of the cluster, also those that --limit leaves out.
fci_nodes: "{{ groups['fci'] }}"
fci_node_name: "{{ inventory_hostname_short }}"
fci_witness: false
# Further arguments of "fci init" and "fci join".
fci_init_options: []
fci_join_options: []
# Group files on the control machine.
fci_group_files: []
fci_allow_disruption: false
