#!/usr/bin/env bash
# uml-machine.sh ROOT DISK NAME MAC: runs one boot of User-Mode Linux, and prints its console.
# Start it in the network namespace of the bridge "lan", and in new mount and pid namespaces.
# It exits when the machine powers off, reboots or is reset.
set -euo pipefail
root=$1 disk=$2 name=$3 mac=$4

if ! ip link show "$name" &>/dev/null; then
  ip tuntap add "$name" mode tap
  ip link set "$name" master lan up
fi

# The kernel runs in ROOT, for its C library. It sees no device of the host but these.
cd "$root"
mount -t proc proc proc
mount --bind "${disk%/*}" mnt
mount -t tmpfs tmpfs dev
mkdir dev/{net,shm}
cp -a /dev/{null,random,urandom} dev/
cp -a /dev/net/tun dev/net/

# Without UML's own watchdog, harddog, it is a machine that has none. Without gro, large transfers stall.
chroot . env -i HOME=/dev/shm /usr/bin/linux.uml mem=1536M seccomp=on noreboot \
  "ubd0=/mnt/${disk##*/}" root=/dev/ubda rw "vec0:transport=tap,gro=1,ifname=$name,mac=$mac" \
  con=null con0=null,fd:1 initcall_blacklist=harddog_miscdev_init net.ifnames=0 "systemd.hostname=$name" 2>&1 </dev/null | cat
