# The .deb, and the directory from `trireme prepare`, on the machine that runs Ansible.
trireme_package: "{{ playbook_dir }}/trireme.deb"
trireme_secrets: "{{ playbook_dir }}/secrets"

# The IP addresses at which the machines reach the servers.
trireme_server_addresses: >-
  {{ groups.trireme_servers | map('extract', hostvars) | map(attribute='ansible_host', default='')
     | zip(groups.trireme_servers) | map('select') | map('first') | list }}

# Further options of `trireme init` and of `trireme join`, such as {virtual-ip: 192.0.2.10}.
trireme_server_options: {}
trireme_worker_options: {}
