- name: "Install the package on {{ fci_turn }}"
  when: inventory_hostname == fci_turn
  any_errors_fatal: true
  vars:
    fci_file: "{{ ('/var/cache/fci-package/' ~ fci_package | basename) | quote }}"
    fci_format: "{{ fci_package[-3:] }}"
    # Commands instead of modules, which need Python bindings that a minimal machine lacks.
    fci_is_installed:
      deb: >-
        test "$(dpkg-query -W -f '${Status} ${Version}' fci)"
        = "install ok installed $(dpkg-deb -f {{ fci_file }} Version)"
      rpm: rpm -q "$(rpm -qp {{ fci_file }})"
    fci_installer:
      deb: apt-get
      rpm: dnf
  block:
    - name: Check the installed version
      ansible.builtin.shell: "{{ fci_is_installed[fci_format] }}"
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
      ansible.builtin.command: "{{ fci_installer[fci_format] }} install -y {{ fci_file }}"
      environment:
        DEBIAN_FRONTEND: noninteractive
      when: fci_installed.rc != 0
      changed_when: true
