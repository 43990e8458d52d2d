#cloud-config
# The user data of every worker. Fill in the three variables with envsubst or with Terraform's
# templatefile. See docs/tasks/unattended.md.
write_files:
  - path: /etc/trireme-setup/options.yaml
    content: |
      server-addresses: [${server_addresses}]
      token-file: secret
      worker: true
  - path: /etc/trireme-setup/secret
    permissions: "0600"
    content: |
      ${worker_token}
package_update: true
packages: [curl]
runcmd:
  - set -e
  - curl -fsSL --retry 10 --retry-all-errors -o /var/tmp/trireme.deb '${package_url}'
  - DEBIAN_FRONTEND=noninteractive apt-get install -y -o DPkg::Lock::Timeout=600 --no-install-recommends /var/tmp/trireme.deb busybox-static wireguard-tools
  - rm /var/tmp/trireme.deb
  - systemctl enable --now trireme-setup@join
