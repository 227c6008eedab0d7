# Upgrades the packages of one node after the other, and reboots those that need it. The first failure ends the play.
- name: Patch the nodes of an FCI cluster
  hosts: fci
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Upgrade the packages that are not on hold
      ansible.builtin.apt:
        update_cache: true
        upgrade: safe

    - name: Find out whether a reboot is needed
      ansible.builtin.stat:
        path: /run/reboot-required
      register: fci_reboot_required

    - name: Reboot when the cluster can spare the node, and wait until it has rejoined
      when: fci_reboot_required.stat.exists or fci_always_reboot | default(false) | bool
      ansible.builtin.reboot:
        reboot_command: /usr/bin/fci reboot --comment patching
        # Unlike the verdict, this ignores lasting warnings. The next node waits for the copies by itself.
        test_command: /usr/bin/fci reboot --dry-run
        reboot_timeout: 3600
