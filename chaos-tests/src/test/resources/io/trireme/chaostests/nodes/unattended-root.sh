#!/usr/bin/env bash
# unattended-root.sh DIRECTORY URL: makes DIRECTORY/root, a cloud image for the SystemdMachines, and
# DIRECTORY/mirror, which its apt expects at URL.
set -euo pipefail
work=$1.new
rm -rf "$work"
"$(dirname "$0")/systemd-root.sh" "$work/root" \
  cloud-init,iproute2,openssh-server,python3-apt,ansible-core,wireguard-tools,wireguard-go

mkdir "$work/mirror"
cd "$work/mirror"
for cached in ../root/var/cache/apt/archives/*.deb; do
  deb=$(dpkg-deb -f "$cached" Package).deb
  mv "$cached" "$deb"
  dpkg-deb -f "$deb"
  printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum <"$deb" | cut -d' ' -f1)"
done >Packages

cd ../root
echo "deb [trusted=yes] $2 ./" >etc/apt/sources.list
rm -rf var/lib/apt/lists/* var/cache/apt/*.bin
touch -d @0 var/lib/apt/lists
# The tests configure containerd before it is installed.
echo force-confold >etc/dpkg/dpkg.cfg.d/keep-configuration
# cloud-init calls no metadata service, and leaves the network and the host's disk alone.
cat >etc/cloud/cloud.cfg.d/90-test.cfg <<'END'
datasource_list: [NoCloud]
network: {config: disabled}
growpart: {mode: "off"}
resize_rootfs: false
locale: false
ssh_genkeytypes: [ed25519]
ssh: {emit_keys_to_console: false}
END
mv -T "$work" "$1"
