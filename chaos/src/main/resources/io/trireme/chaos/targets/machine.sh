#!/bin/sh
# Gives each server of a throw-away cluster the properties of its own machine, whoever starts it and from whichever build.
# It is first on the PATH of the cluster's processes under the name bash, so every launcher passes through it.
machines=${0%/*}
bash=$(PATH=${PATH#*"$machines":} command -v bash)
unset LD_PRELOAD
case "${2:-} ${3:-}" in
  'server --config') name=${4%/*} name=${name##*/} ;;
  'operation run-tasks') name=${5#--machine=} ;;
  *) exec "$bash" "$@" ;;
esac
if [ -e "$machines/$name/off" ]; then
  echo "trireme: the machine is off" >&2
  exit 1
fi
if [ -e "$machines/$name/offset" ]; then
  export LD_PRELOAD="$machines/$name/clock_offset.so" TRIREME_TEST_CLOCK_OFFSET="$machines/$name/offset"
fi
[ -e "$machines/server-1/group" ] || exec "$bash" "$@"
# The packet filter tells the servers' sockets apart by their group.
group=0
[ ! -d "$machines/$name" ] || read -r group <"$machines/$name/group"
exec setpriv --regid "$group" --keep-groups "$bash" "$@"
