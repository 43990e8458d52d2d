#!/bin/sh
# ceph-start.sh ADDRESS: starts a Ceph on this machine, with one monitor and two OSDs on files.
# The pool "rbd" has a copy on each OSD. The timeout of a client's watch is the one that the manual recommends.
set -eu
uuid() { cat /proc/sys/kernel/random/uuid; }

cat >/etc/ceph/ceph.conf <<END
[global]
fsid = $(uuid)
mon host = $1
auth cluster required = none
auth service required = none
auth client required = none
mon data avail crit = 0
ms async op threads = 1
osd client watch timeout = 10
osd crush chooseleaf type = 0
osd pool default size = 2
osd op queue = wpq
osd op num shards = 1
osd memory target = 1G
bluestore block size = 4G
END
ceph-mon --mkfs --id a --public-addr "$1"
systemd-run --unit=mon ceph-mon -f --id a
for _ in 1 2; do
  uuid=$(uuid)
  id=$(ceph osd new "$uuid")
  mkdir "/var/lib/ceph/osd/ceph-$id"
  ceph-osd --mkfs --id "$id" --osd-uuid "$uuid"
  systemd-run --unit="osd-$id" ceph-osd -f --id "$id"
done
ceph osd pool create rbd 8
rbd pool init rbd
