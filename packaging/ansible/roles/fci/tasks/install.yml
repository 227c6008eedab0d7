- name: Require a package
  ansible.builtin.assert:
    that: fci_package is search('[.](deb|rpm)$')
    fail_msg: Set fci_package to the path of a .deb or .rpm file.
    quiet: true

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ fci_package }}"
    dest: /var/cache/fci-package/
    mode: "0644"

# An upgrade drains and restarts the node. One node at a time, and only while no other is down, keeps the quorum.
- name: Install it on one machine after the other
  ansible.builtin.include_tasks: install-one.yml
  loop: "{{ ansible_play_batch }}"
  loop_control:
    loop_var: fci_turn
