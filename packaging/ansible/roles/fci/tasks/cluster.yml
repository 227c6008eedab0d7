# An unreachable machine may be a member, so it must not be taken for an empty one.
- name: Find the members
  ansible.builtin.stat:
    path: /etc/fci/node.yaml
    get_checksum: false
  delegate_to: "{{ item }}"
  loop: "{{ fci_nodes }}"
  run_once: true
  any_errors_fatal: true
  register: fci_found

- name: Choose the machine that admits the others
  ansible.builtin.set_fact:
    fci_configured: "{{ configured }}"
    fci_sponsor: "{{ (configured | reject('in', witnesses) | list + fci_nodes | reject('in', witnesses) | list)[0] }}"
  vars:
    configured: "{{ fci_found.results | selectattr('stat.exists') | map(attribute='item') | list }}"
    witnesses: >-
      [{% for node in fci_nodes if hostvars[node].fci_witness | default(false) | bool %}"{{ node }}",{% endfor %}]

- name: Start a member that is stopped
  ansible.builtin.systemd:
    name: fci
    state: started
    enabled: true
  when: inventory_hostname in fci_configured

- name: Create the cluster
  ansible.builtin.command:
    argv: "{{ ['fci', 'init', '--name', fci_node_name] + fci_init_options }}"
  when: fci_configured | length == 0 and inventory_hostname == fci_sponsor
  changed_when: true
  any_errors_fatal: true

- name: Join the cluster
  when: inventory_hostname not in fci_configured and inventory_hostname != fci_sponsor
  vars:
    fci_kind: "{{ ['--witness'] if fci_witness | bool else [] }}"
  block:
    - name: Create a token
      ansible.builtin.command:
        argv: "{{ ['fci', 'token', fci_node_name, '--expires', '15m'] + fci_kind }}"
      delegate_to: "{{ fci_sponsor }}"
      register: fci_token
      changed_when: true
      failed_when: false
      no_log: true
      throttle: 1

    - name: Join with the token
      ansible.builtin.command:
        argv: "{{ ['fci', 'join'] + fci_kind + fci_join_options }}"
        stdin: "{{ fci_token.stdout }}"
      register: fci_join
      when: not ansible_check_mode and fci_token.rc == 0
      changed_when: true
      failed_when: false
      no_log: true
      throttle: 1

    # The two tasks above hide their results, which contain the token.
    - name: Report a failed join
      ansible.builtin.fail:
        msg: "{{ fci_token.stderr if fci_token.rc != 0 else fci_join.stderr }}"
      when: not ansible_check_mode and (fci_token.rc != 0 or fci_join.rc != 0)
