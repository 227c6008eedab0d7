- name: Apply the group files through one member
  run_once: true
  delegate_to: "{{ fci_sponsor }}"
  vars:
    fci_directory: /etc/fci/ansible-groups
    fci_files: >-
      {{ fci_group_files | map('basename') | map('regex_replace', '^', '--file=' ~ fci_directory ~ '/') | list }}
  block:
    - name: Require different file names
      ansible.builtin.assert:
        that: fci_files | unique | length == fci_files | length
        fail_msg: Two of fci_group_files have the same base name.
        quiet: true

    # They may contain secrets.
    - name: Copy the group files
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ fci_directory }}/"
        mode: "0600"
      loop: "{{ fci_group_files }}"
      diff: false

    - name: Compare them with the cluster
      ansible.builtin.command:
        argv: "{{ ['fci', 'diff'] + fci_files }}"
      register: fci_diff
      changed_when: false
      failed_when: fci_diff.rc not in [0, 10]

    - name: Apply the differences
      ansible.builtin.command:
        argv: "{{ ['fci', 'apply'] + fci_files + (['--allow-disruption'] if fci_allow_disruption | bool else []) }}"
      when: not ansible_check_mode and fci_diff.rc == 10
      changed_when: true
