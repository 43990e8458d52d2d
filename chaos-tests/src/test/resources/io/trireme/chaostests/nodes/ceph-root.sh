#!/usr/bin/env bash
# ceph-root.sh DIRECTORY: makes the Debian 13 of the CephCluster, with Ceph, PostgreSQL and User-Mode Linux.
set -euo pipefail
root=$1 work=$1.work

rm -rf "$work"
"$(dirname "$0")/systemd-root.sh" "$work/root" ceph-mon,ceph-osd,ceph-common,postgresql,e2fsprogs,kmod,udev,socat,iproute2
cd "$work"
chroot root systemctl --quiet mask postgresql ceph.target ceph-crash rbdmap e2scrub_reap e2scrub_all.timer \
  lvm2-monitor blk-availability smartmontools nvmf-autoconnect xfs_scrub_all.timer getty@tty1

# The kernel is from Debian unstable, because its fast mode, seccomp, needs Linux 6.16.
mkdir -p lists/partial empty
echo "deb [signed-by=$PWD/root/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian sid main" >sources.list
sid=(-qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o "Dir::Etc::SourceParts=$PWD/empty"
  -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o Acquire::Languages=none -o APT::Sandbox::User=root)
apt-get "${sid[@]}" update
apt-get "${sid[@]}" download user-mode-linux
dpkg-deb --extract user-mode-linux_*.deb uml
mv uml/usr/bin/linux.uml root/usr/bin/
mv -T uml/usr/lib/uml/modules root/usr/lib/modules

mv -T root "$root"
rm -rf "$work"
