#!/bin/sh
# Runs probes in a busybox pod, all at once, and repeats each for some seconds until it passes.
#   probes.sh SECONDS 'CHECK FUNCTION ARGUMENT...'...
# Prints one line for each: CHECK, and then "passed", "skipped" or what was observed.
set -f

fetch() {
  response=$(timeout 2 wget -q -Y off -O - "http://$1/name" 2>&1)
  [ "$response" = "$2" ] || echo "GET http://$1: ${response:-timed out}"
}

volume() {
  cp /www/name /scratch/name 2>&1 || return
  [ "$(cat /scratch/name)" = "$1" ] || echo "the volume does not hold the pod's name"
}

memory() {
  limit=$(cat /sys/fs/cgroup/memory.max || cat /sys/fs/cgroup/memory/memory.limit_in_bytes)
  [ "$limit" = "$1" ] || echo "the kernel's limit is ${limit:-missing}, not $1 bytes"
}

dns() {
  name=kubernetes.default.$(awk '$1 == "search" { print $3 }' /etc/resolv.conf)
  timeout 2 nslookup "$name" | grep -qwF "$KUBERNETES_SERVICE_HOST" ||
    echo "$(grep -m 1 nameserver /etc/resolv.conf) does not resolve $name"
}

# connect HOST PORT [HOST PORT]...
connect() {
  while [ $# != 0 ]; do
    { nc -w 2 "$1" "$2" -e true || echo "cannot connect to $1 port $2"; } &
    shift 2
  done
  wait
}

api() { connect "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT"; }

# Uses ICMP, because segmentation offload lets TCP pass virtual links whatever their MTU.
mtu() {
  size=$(cat /sys/class/net/eth0/mtu)
  case $1 in *:*) headers=48 ;; *) headers=28 ;; esac
  if ! ping -c 1 -W 1 "$1" >&2; then
    echo skipped
  elif ! ping -c 1 -W 1 -s $((size - headers)) "$1" >&2; then
    echo "small packets reach $1, but packets of $size bytes are lost"
  fi
}

now() { cut -d . -f 1 /proc/uptime; }

# A probe passes by succeeding without output.
repeat() {
  check=$1
  shift
  while observed=$("$@" 2>/dev/null || echo "(exit code $?)"); [ -n "$observed" ] && [ "$(now)" -lt "$end" ]; do
    usleep 300000
  done
  echo "$check $(printf %s "${observed:-passed}" | tr '\n' ' ')"
}

end=$(($(now) + $1))
shift
for call; do
  # shellcheck disable=SC2086 # A call is a list of words.
  repeat $call &
done
wait
