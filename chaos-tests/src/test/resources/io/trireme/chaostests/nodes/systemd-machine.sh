#!/usr/bin/env bash
# systemd-machine.sh ROOT NAME MAC LAN_PID: runs one boot of a machine whose process 1 is systemd.
# The machine has its own namespaces and cgroups, and one link: to the bridge "lan" in the network
# namespace of LAN_PID. The script exits when the machine powers off or reboots; SIGTERM cuts the power.
set -euo pipefail
root=$1 name=$2 mac=$3 lan=$4

# The controllers of each cgroup v1 hierarchy, and this process's directory in it. None with cgroup v2.
declare -A hierarchies=()
while IFS=: read -r _ controllers own; do
  mount=/sys/fs/cgroup/${controllers#name=}
  if [ -n "$controllers" ] && [ -e "$mount/tasks" ]; then
    [ -d "$mount$own" ] || own=
    hierarchies[$controllers]=$mount$own
  fi
done </proc/self/cgroup

power_on() {
  local parent parents=("${hierarchies[@]}")
  [ ${#parents[@]} != 0 ] || parents=(/sys/fs/cgroup)
  cgroups=()
  trap power_off EXIT
  for parent in "${parents[@]}"; do
    cgroups+=("$parent/trireme-$name-$$")
    mkdir "${cgroups[-1]}"
    if [ -e "$parent/cpuset.cpu_exclusive" ]; then cp "$parent"/cpuset.{cpus,mems} "${cgroups[-1]}/"; fi
    # The CPU weight that a server and a node have in a local cluster.
    if [ -e "${cgroups[-1]}/cpu.shares" ]; then echo 2048 >"${cgroups[-1]}/cpu.shares"; fi
    if [ -e "${cgroups[-1]}/cpu.weight" ]; then echo 200 >"${cgroups[-1]}/cpu.weight"; fi
  done
  (
    for cgroup in "${cgroups[@]}"; do echo $BASHPID >"$cgroup/cgroup.procs"; done
    exec unshare --net "$0" "$@" connect
  ) &
  machine=$!
  wait "$machine"
}

power_off() {
  trap '' INT TERM
  [ -z "${machine:-}" ] || kill -KILL "$machine" 2>/dev/null || true
  for cgroup in "${cgroups[@]}"; do
    # A cgroup is busy until the kernel has ended its processes.
    while [ -d "$cgroup" ]; do find "$cgroup" -depth -type d -delete 2>/dev/null || sleep 0.1; done
  done
  # Closing sockets can keep the network namespace alive, which would defend its addresses against the next boot.
  nsenter --net --target="$lan" ip link delete "veth${machine:-}" 2>/dev/null || true
}

connect() {
  ip link add eth0 address "$mac" type veth peer name "veth$$" netns "$lan"
  nsenter --net --target="$lan" ip link set "veth$$" master lan up
  exec unshare --mount --propagation=private --uts --ipc --cgroup --pid --kill-child "$0" "${@:1:4}" boot
}

boot() {
  local options=()
  echo "$name" >/proc/sys/kernel/hostname
  mount --bind "$root" "$root"
  cd "$root"
  mount -t tmpfs -o mode=755 tmpfs dev
  cp -a /dev/{null,zero,full,random,urandom,tty} dev/
  # wireguard-go needs this device.
  [ ! -e /dev/net/tun ] || cp -a --parents /dev/net/tun .
  mount -t devpts -o X-mount.mkdir,newinstance,ptmxmode=666,gid=5 devpts dev/pts
  ln -s pts/ptmx dev/ptmx

  # Only the network's kernel settings are the machine's own. Each boot has a new id, as on hardware.
  mount -t proc proc proc
  cat proc/sys/kernel/random/uuid >dev/.boot_id
  mount --bind dev/.boot_id proc/sys/kernel/random/boot_id
  mount --bind proc/sys/net proc/sys/net
  mount --rbind proc/sys proc/sys
  mount -o remount,bind,ro proc/sys

  mount -t sysfs -o ro sysfs sys
  if [ ${#hierarchies[@]} = 0 ]; then
    mount -t cgroup2 cgroup2 sys/fs/cgroup
  else
    mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
    for controllers in "${!hierarchies[@]}"; do
      mount -t cgroup -o "X-mount.mkdir,${controllers/#name=/none,name=}" cgroup "sys/fs/cgroup/${controllers#name=}"
    done
    options=(systemd.unified_cgroup_hierarchy=0 systemd.legacy_systemd_cgroup_controller=1
      SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1)
  fi

  pivot_root . mnt
  cd /
  hash -r
  umount --lazy /mnt
  mount --make-rshared /
  # The kernel is the host's, so the machine may not load modules, set the clock or read the kernel's log.
  exec setpriv --bounding-set=-sys_module,-sys_time,-sys_rawio,-syslog,-audit_control,-audit_read,-mac_admin \
    env -i container=trireme-test /usr/lib/systemd/systemd "${options[@]}" \
    "systemd.setenv=TRIREME_JAVA_OPTIONS=${TRIREME_JAVA_OPTIONS:-${TRIREME_SERVER_JAVA_OPTIONS:-}}"
}

case ${5:-} in
  '') power_on "$@" ;;
  connect) connect "$@" ;;
  boot) boot ;;
esac
