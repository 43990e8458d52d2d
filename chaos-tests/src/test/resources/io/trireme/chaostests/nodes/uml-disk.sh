#!/usr/bin/env bash
# uml-disk.sh ROOT DISK ADDRESS GATEWAY: makes the disk of a UmlMachine from another machine's root file system.
set -euo pipefail
root=$1 disk=$2 address=$3 gateway=$4

# The copy has hard links, so a file is replaced and never overwritten.
put() { install -D -m "${2:-644}" /dev/stdin "$1"; }
trap 'rm -rf "$disk.root"' EXIT
cp -al "$root" "$disk.root"
cd "$disk.root"
rm -rf opt/trireme.deb var/cache/apt/* var/lib/{apt/lists,ceph,containerd,postgresql}/* var/log/journal/* var/lib/dbus/machine-id
tr -d - </proc/sys/kernel/random/uuid | put etc/machine-id

put etc/systemd/network/lan.network <<END
[Match]
Name=vec0
[Network]
Address=$address/24
Gateway=$gateway
LinkLocalAddressing=no
END
# This kernel has no nftables of the family inet, which the agent's own network needs.
put etc/cni/net.d/bridge.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "ipam": {"type": "host-local", "subnet": "10.244.200.0/24"}}]}
END

put usr/local/bin/test-shell 755 <<'END'
#!/bin/sh
# Runs its input, and prints the exit code as the last line.
HOME=/root sh -ec "$(cat)" 2>&1
printf '\n%s\n' $?
END
put etc/systemd/system/test-shell.service <<END
[Service]
ExecStart=socat -t 900 TCP-LISTEN:2222,fork,reuseaddr,range=$gateway/32 EXEC:test-shell
END
ln -s ../test-shell.service etc/systemd/system/multi-user.target.wants/

mkfs.ext4 -q -d . "$disk" 8G
