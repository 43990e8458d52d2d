- name: Create the directory of the installation
  ansible.builtin.file:
    path: /etc/trireme-setup
    state: directory
    mode: "0700"

# The prepared files expire, so a later machine gets its own from the cluster.
- name: Get a current secret from an installed server
  ansible.builtin.shell: |
    set -e
    files=$(mktemp -d)
    trap 'rm -r "$files"' EXIT
    trireme prepare --existing "$files" >&2
    cat "$files/{{ trireme_secret_file }}"
  delegate_to: "{{ trireme_installed_servers | first | default(inventory_hostname) }}"
  when: trireme_installed_servers | length > 0 and not ansible_check_mode
  register: trireme_current
  changed_when: true
  failed_when: false
  no_log: true

- name: Report a failure without the secret
  ansible.builtin.fail:
    msg: "`trireme prepare --existing` failed on {{ trireme_installed_servers | first }}: {{ trireme_current.stderr }}"
  when: trireme_current.rc | default(0) != 0

- name: Copy the secret
  ansible.builtin.copy:
    content: "{{ trireme_current.stdout if trireme_current.stdout is defined else lookup('file', trireme_secrets ~ '/' ~ trireme_secret_file) }}"
    dest: /etc/trireme-setup/secret
    mode: "0600"
  diff: false

- name: Write the options
  ansible.builtin.copy:
    content: "{{ {'server-addresses': trireme_server_addresses} | combine(server if trireme_is_server else worker) | to_nice_yaml }}"
    dest: /etc/trireme-setup/options.yaml
    mode: "0600"
  vars:
    server: "{{ {'secrets-file': 'secret'} | combine(trireme_server_options) }}"
    worker: "{{ {'token-file': 'secret', 'worker': true} | combine(trireme_worker_options) }}"

- name: Install
  when: not ansible_check_mode
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ trireme_package }}"
        dest: /etc/trireme-setup/trireme.deb
        mode: "0644"

    - name: Install the programs for `trireme check` and WireGuard
      ansible.builtin.apt:
        name: [busybox-static, wireguard-tools]
        install_recommends: false
        cache_valid_time: 3600

    - name: Install the package
      ansible.builtin.apt:
        deb: /etc/trireme-setup/trireme.deb
        install_recommends: false

    # The machines wait for each other, so all must start, however few forks Ansible has.
    - name: Start to create or join the cluster
      ansible.builtin.command:
        cmd: trireme {{ 'init' if trireme_is_server else 'join' }} --options options.yaml
        chdir: /etc/trireme-setup
      async: 3600
      poll: 0
      register: trireme_job
      changed_when: true

    - name: Wait for the cluster
      ansible.builtin.async_status:
        jid: "{{ trireme_job.ansible_job_id }}"
      register: trireme_result
      until: trireme_result is finished
      failed_when: trireme_result.rc | default(1) not in [0, 4]
      retries: 360
      delay: 10

    - name: Delete the package and the secret
      ansible.builtin.file:
        path: /etc/trireme-setup/{{ item }}
        state: absent
      loop: [trireme.deb, secret]

    - name: Report a node that is installed but fails its check
      ansible.builtin.fail:
        msg: "{{ trireme_result.stderr_lines + trireme_result.stdout_lines }}"
      when: trireme_result.rc == 4
