#!/bin/sh
# Finds what a host lacks for a storage engine. It runs in the host's mount namespace, and changes nothing.
#   storage-host.sh rook|longhorn POD_UID [ROOT]
# Prints one line for each check: CHECK|RESULT|OBSERVED|REMEDY

# check NAME RESULT OBSERVED REMEDY COMMAND...
check() {
  name=$1 failure="$2|$3|$4"
  shift 4
  if "$@" >/dev/null 2>&1; then echo "$name|passed||"; else echo "$name|$failure"; fi
}

# programs NAME RESULT CONSEQUENCE PACKAGES PROGRAM...
programs() {
  name=$1 result=$2 consequence=$3 packages=$4 missing=
  shift 4
  for program; do
    command -v "$program" >/dev/null || missing="$missing $program"
  done
  check "$name" "$result" "the host lacks$missing$consequence" "apt-get install $packages" test -z "$missing"
}

has_module() { [ -d "/sys/module/$1" ] || modprobe --dry-run "$1"; }
runs() { grep -qsx "$1" /proc/[0-9]*/comm; }
has_iscsid() { runs iscsid || systemctl is-active iscsid.socket; }
lacks_multipathd() { ! runs multipathd; }

# The agent's rules for a watchdog: softdog, loaded already or on demand, at a device that systemd does not want.
watchdogs=$3/sys/class/watchdog
chosen=$(grep -so '/dev/watchdog[0-9]*' "$3/run/trireme-fence/.watchdog")
softdog=
for directory in "$watchdogs"/watchdog*; do
  if grep -qsx 'Software Watchdog' "$directory/identity" ||
    { [ ! -e "$directory/identity" ] && [ "$chosen" = "/dev/${directory##*/}" ]; }; then
    softdog=${directory##*/}
  fi
done

has_softdog() {
  if [ -z "$softdog" ]; then
    modprobe --dry-run --first-time softdog
  else
    ! grep -sx 1 "$watchdogs/$softdog/nowayout" && ! grep -sx '[0-4]' "$watchdogs/$softdog/timeout" &&
      { [ "$chosen" = "/dev/$softdog" ] || ! grep -sx active "$watchdogs/$softdog/state"; }
  fi
}

systemd_leaves_softdog() {
  if [ ! -d "$1/run/systemd/system" ] || [ "$(systemctl show --value --property=RuntimeWatchdogUSec)" = 0 ]; then
    return 0
  fi
  free=0
  while [ -e "$watchdogs/watchdog$free" ]; do free=$((free + 1)); done
  wanted=$(systemctl show --value --property=WatchdogDevice) && wanted=$(readlink -m "$1${wanted:-/dev/watchdog}") || return
  [ "${wanted##*/}" != watchdog ] || wanted=watchdog0
  [ "${wanted##*/}" != "${softdog:-watchdog$free}" ]
}

# The agent creates the link if nothing, or only an empty directory, has that name.
kubelet_directory_is_ours() {
  [ ! -e /var/lib/kubelet ] || [ -d "/var/lib/kubelet/pods/$1" ] ||
    { [ ! -L /var/lib/kubelet ] && [ -z "$(ls -A /var/lib/kubelet)" ] && ! mountpoint -q /var/lib/kubelet; }
}

# A disk or partition that is Ceph's already, or has 5 GiB and no content. Attached network volumes do not count.
has_ceph_disk() {
  lsblk --raw --noheadings --bytes --output KNAME,PKNAME,TYPE,SIZE,FSTYPE,MOUNTPOINT | awk -F '[ ]' '
    { parent[$2] = 1 }
    $5 == "ceph_bluestore" { found = 1 }
    $1 !~ /^(rbd|nbd|zram)/ && $3 ~ /^(disk|part|lvm)$/ && $4 >= 5 * 2 ^ 30 && $5 $6 == "" { empty[$1] = 1 }
    END { for (name in empty) if (!(name in parent)) found = 1; exit !found }'
}

longhorn_mount_has() {
  { findmnt -no "$1" --target /var/lib/longhorn || findmnt -no "$1" --target /var/lib; } | grep -E "$2"
}

check kubelet-directory failed "/var/lib/kubelet belongs to another kubelet, so no CSI driver can register" \
  "move that directory away" kubelet_directory_is_ours "$2"
consequence="so fenced pods cannot move unless the agent has --fence-watchdog"
if systemd_leaves_softdog "$3" 2>/dev/null; then
  check watchdog warning "the module softdog is missing, in use or cannot be stopped, $consequence" \
    "install the kernel's extra modules, and leave softdog to the agent" has_softdog
else
  check watchdog warning "systemd would feed softdog, $consequence" \
    "set RuntimeWatchdogSec=0 in systemd's system.conf, or give systemd another device" false
fi

case $1 in
rook)
  check rbd failed "the kernel lacks the module rbd" "install the kernel's extra modules, or a standard kernel" has_module rbd
  check udev failed "udev does not run, so Ceph cannot identify disks" "apt-get install udev" test -d /run/udev/data
  check disk warning "there is no empty disk or partition of 5 GiB, so this node can use volumes but store none" \
    "add a disk to at least three nodes" has_ceph_disk
  programs lvm warning ", which encrypted OSDs and metadata devices need" lvm2 lvm
  ;;
longhorn)
  programs iscsiadm failed "" open-iscsi iscsiadm
  check iscsid failed "iscsid does not run" "systemctl enable --now iscsid" has_iscsid
  check iscsi-tcp failed "the kernel lacks the module iscsi_tcp" "install the kernel's extra modules, or a standard kernel" has_module iscsi_tcp
  programs programs failed "" "bash curl util-linux grep mawk" bash curl findmnt blkid lsblk grep awk
  check file-system warning "the default data path /var/lib/longhorn is on neither ext4 nor XFS" \
    "mount such a file system there, or choose another path" longhorn_mount_has FSTYPE '^(ext4|xfs)$'
  check propagation failed "/var/lib/longhorn is not on a shared mount" "mount --make-rshared /" longhorn_mount_has PROPAGATION shared
  check multipathd warning "multipathd runs, and may take Longhorn's devices" \
    "disable it, or blacklist those devices in /etc/multipath.conf" lacks_multipathd
  programs nfs warning ", which ReadWriteMany volumes need" nfs-common mount.nfs4
  programs cryptsetup warning ", which encrypted volumes need" "cryptsetup dmsetup" cryptsetup dmsetup
  ;;
esac
