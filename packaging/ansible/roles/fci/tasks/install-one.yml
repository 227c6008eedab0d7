- name: "Install the package on {{ fci_turn }}"
  when: inventory_hostname == fci_turn
  any_errors_fatal: true
  vars:
    fci_file: "{{ ('/var/cache/fci-package/' ~ fci_package | basename) | quote }}"
    fci_format: "{{ fci_package[-3:] }}"
    fci_marker: /var/cache/fci-package/installed
    # Commands instead of modules, which need Python bindings that a minimal machine lacks.
    fci_installer:
      deb: apt-get install -y --reinstall
      rpm: dnf install -y
  block:
    # The version says too little: a package that is rebuilt with a newer Java runtime keeps it.
    - name: Check whether this file is installed
      ansible.builtin.shell: command -v fci && sha256sum < {{ fci_file }} | cmp - {{ fci_marker }}
      register: fci_installed
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Wait until the cluster can spare this node
      ansible.builtin.shell: "! systemctl is-active --quiet fci || fci get nodes -o json"
      register: fci_members
      when: fci_installed.rc != 0 and not ansible_check_mode
      changed_when: false
      until: fci_members.rc == 0 and 'STATE_DOWN' not in fci_members.stdout
      retries: 30
      delay: 4

    - name: Install the package
      ansible.builtin.shell: >-
        {{ fci_installer[fci_format] }} {{ fci_file }} && sha256sum < {{ fci_file }} > {{ fci_marker }}
      environment:
        DEBIAN_FRONTEND: noninteractive
      when: fci_installed.rc != 0
      changed_when: true
