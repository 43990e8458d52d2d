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
[ -d "$machines/$name" ] || exec setpriv --regid 0 --keep-groups "$bash" "$@"
if [ -e "$machines/$name/off" ]; then
  echo "trireme: the machine is off" >&2
  exit 1
fi
# The packet filter tells the machines' sockets apart by their group.
read -r group <"$machines/$name/group"
if [ -e "$machines/$name/offset" ]; then
  export LD_PRELOAD="$machines/$name/clock_offset.so" TRIREME_TEST_CLOCK_OFFSET="$machines/$name/offset"
fi
exec setpriv --regid "$group" --keep-groups "$bash" "$@"
