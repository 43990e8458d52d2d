#!/usr/bin/env bash
# Process 1 of a local node, started in the node's new namespaces. It gives the node a view of the
# file system of its own, then only reaps orphans. It starts and restarts nothing.
#   node-init.sh NAME CNI_DIRECTORY CLUSTER_DIRECTORY [HOST_DIRECTORY_THAT_MUST_STAY_VISIBLE...]
set -euo pipefail
[ $$ = 1 ] || { echo "trireme: $0 must be process 1 of new namespaces" >&2; exit 1; }
name=$1 plugins=$2 cluster=$3
shift 2
echo "$name" >/proc/sys/kernel/hostname

# The mounts below may hide these directories, so they are opened first and mounted again.
declare -A visible
for directory in "$@"; do
  exec {descriptor}<"$directory"
  visible[$directory]=/proc/self/fd/$descriptor
done
bind() { mkdir -p "$2" && mount --no-canonicalize --bind "$1" "$2"; }
# The node sees the host's files in the directory, and keeps its own changes in memory.
overlay() {
  mkdir -p "/run/trireme/$2"{,-work}
  mount -t overlay -o "lowerdir=$1,upperdir=/run/trireme/$2,workdir=/run/trireme/$2-work" overlay "$1"
}

mount -t tmpfs -o mode=755 tmpfs /run
# The installers of CNI plugins copy them to /opt/cni/bin, where this node's containerd alone must find them.
mkdir -p /opt
overlay /opt opt
if [ "$plugins" != /opt/cni/bin ]; then
  overlay "$plugins" cni
  rm -rf /opt/cni
  mkdir /opt/cni
  ln -s "$plugins" /opt/cni/bin
fi
for directory in /var/lib /var/log /tmp; do bind "${visible[$cluster]}/$name$directory" "$directory"; done
for directory in "$@"; do
  [ "$directory" -ef "${visible[$directory]}" ] || bind "${visible[$directory]}" "$directory"
done
ln -s "$cluster" /run/trireme/cluster

overlay /etc etc
rm -rf /etc/cni /etc/hosts /etc/resolv.conf /etc/hostname
mkdir -p /etc/cni/net.d
cp "$cluster/$name/hosts" /etc/
echo "$name" >/etc/hostname
# The host's settings do not apply. The agent writes to certs.d when containerd reports no directory.
rm -rf /etc/trireme /etc/containerd
mkdir /etc/containerd
ln -s "$cluster/certs.d" /etc/containerd/

# Mounted again, the cgroup hierarchies have the node's cgroup as their root.
hierarchies=()
while IFS=: read -r _ controllers _; do
  if [ -n "$controllers" ] && [ -e "/sys/fs/cgroup/${controllers#name=}/tasks" ]; then hierarchies+=("$controllers"); fi
done </proc/self/cgroup
umount --recursive /sys/fs/cgroup
mount -t sysfs -o ro sysfs /sys
if [ ${#hierarchies[@]} = 0 ]; then mount -t cgroup2 cgroup2 /sys/fs/cgroup; else mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup; fi
for controllers in "${hierarchies[@]}"; do
  directory=/sys/fs/cgroup/${controllers#name=}
  mount -t cgroup -o "X-mount.mkdir,${controllers/#name=/none,name=}" cgroup "$directory"
  for link in ${controllers//,/ }; do [ "$link" = "$controllers" ] || ln -s "$directory" "/sys/fs/cgroup/$link"; done
done

# Only the network's kernel settings are the node's own; the others belong to the whole machine.
mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
# A pod in a user namespace may mount /proc only if one mount of it has nothing on top.
mount -t proc -o X-mount.mkdir proc /run/trireme/proc
mount --make-rshared / # new peer groups: mounts propagate within the node, never to the host

# Bash reaps children while it waits for input that never comes. The pipe also marks the node as booted.
mkfifo /run/trireme/booted
while :; do read -r _ <>/run/trireme/booted || true; done
