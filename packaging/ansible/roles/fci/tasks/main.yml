- name: Install the package
  ansible.builtin.import_tasks: install.yml

- name: Form the cluster
  ansible.builtin.import_tasks: cluster.yml

- name: Apply the groups
  ansible.builtin.import_tasks: groups.yml
  when: fci_group_files | length > 0
