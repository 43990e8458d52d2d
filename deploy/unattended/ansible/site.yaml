# See docs/tasks/unattended.md.
- name: Install Trireme
  hosts: trireme_servers:trireme_workers
  become: true
  gather_facts: false
  roles: [trireme]
