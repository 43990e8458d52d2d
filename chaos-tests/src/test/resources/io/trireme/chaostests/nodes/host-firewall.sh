#!/bin/bash
# Runs Debian's firewalld or ufw on a test's node, which has its own network, /etc and /run.
#   host-firewall.sh UNPACKED_PACKAGES COMMAND...
# The command "firewalld" stays in the foreground, and has a D-Bus of its own.
set -euo pipefail
packages=$1
shift
[ -d /run/trireme/etc ] || { echo "$0 must run on a node of a local cluster" >&2; exit 1; }
[ -d "$packages" ] || { echo "$packages is missing; ./trireme test creates it" >&2; exit 1; }
[ -n "${UNSHARED:-}" ] || UNSHARED=1 exec unshare --mount bash "$0" "$packages" "$@"
mount -t overlay -o "lowerdir=$packages/usr:/usr" overlay /usr
export PATH=/usr/sbin:/usr/bin DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/firewalld-bus

if [ ! -e /run/firewalls-configured ]; then
  cp -r "$packages"/etc/{default,firewalld,ufw} /etc/
  cp /usr/share/ufw/ufw.conf /usr/share/ufw/iptables/*.rules /etc/ufw/
  # The kernel's modules and log belong to the whole machine.
  sed -i 's/^CleanupModulesOnExit=.*/CleanupModulesOnExit=no/' /etc/firewalld/firewalld.conf
  sed -i 's/^LOGLEVEL=.*/LOGLEVEL=off/' /etc/ufw/ufw.conf
  touch /run/firewalls-configured
fi
[ "$1" = firewalld ] || exec "$@"

cat >/run/firewalld-bus.conf <<END
<busconfig>
  <listen>$DBUS_SYSTEM_BUS_ADDRESS</listen>
  <policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
</busconfig>
END
dbus-daemon --config-file=/run/firewalld-bus.conf --fork --print-pid >/run/firewalld-bus.pid
exec firewalld --nofork --log-target=console
