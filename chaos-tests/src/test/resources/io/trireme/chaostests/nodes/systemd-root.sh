#!/usr/bin/env bash
# systemd-root.sh DIRECTORY [PACKAGE,...]: makes the Debian 13 that each of the SystemdMachines boots.
# The machines reach no mirror, so the dependencies of Trireme's package wait in apt's cache.
# shellcheck disable=SC2016 # mmdebstrap expands the hooks' variables.
set -euo pipefail
root=$1
dependencies="containerd runc containernetworking-plugins nftables conntrack iproute2 busybox-static"

rm -rf "$root.new"
mkdir -p "$(dirname "$root")"
mmdebstrap --variant=minbase --skip=cleanup/apt \
  --include="systemd-sysv,systemd-resolved,libpam-systemd,dbus,procps,curl,kubectl${2:+,$2}" \
  --dpkgopt=force-unsafe-io --aptopt='Acquire::Languages "none"' \
  --customize-hook='rm -f "$1"/var/cache/apt/archives/*.deb' \
  --customize-hook='APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install -y --download-only --install-recommends '"$dependencies" \
  trixie "$root.new"

cd "$root.new"
rm -f etc/hostname
: >etc/machine-id
ln -sfn ../run/systemd/resolve/stub-resolv.conf etc/resolv.conf
echo '127.0.0.1 localhost' >etc/hosts
chroot . systemctl --quiet enable systemd-networkd
# These would change the host's kernel, wait for a console, or look for a mirror.
chroot . systemctl --quiet mask systemd-binfmt systemd-sysctl console-getty getty-static \
  apt-daily.timer apt-daily-upgrade.timer fstrim.timer
mv -T "$root.new" "$root"
