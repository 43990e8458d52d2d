# The secret stays on a machine until its installation is complete.
- name: Check whether the machine is set up
  ansible.builtin.command: test -e /etc/trireme/install.json -a ! -e /etc/trireme-setup/secret
  register: trireme_set_up
  changed_when: false
  failed_when: trireme_set_up.rc not in [0, 1]
  check_mode: false

- name: Set the machine up
  ansible.builtin.include_tasks: install.yaml
  when: trireme_set_up.rc == 1
  vars:
    trireme_is_server: "{{ 'trireme_servers' in group_names }}"
    trireme_secret_file: "{{ 'server.secrets' if trireme_is_server else 'worker.token' }}"
    trireme_installed_servers: >-
      {{ groups.trireme_servers | map('extract', hostvars) | selectattr('trireme_set_up.rc', 'defined')
         | selectattr('trireme_set_up.rc', 'eq', 0) | map(attribute='inventory_hostname') | list }}
