#!/usr/bin/env bash
# Records what a released `init` and `join` note on their machines: record-installation.sh CHECKOUT_OF_THE_RELEASE OUT
# The checkout must be built. Needs root and containerd. Everything runs in namespaces of its own.
set -euo pipefail
if [ $$ != 1 ]; then
  mkdir -p "$2"
  exec unshare --mount --net --pid --fork --mount-proc "$0" "$(realpath "$1")" "$(realpath "$2")"
fi
release=$1 out=$2
export TRIREME_NO_BUILD=1

empty_machine() {
  for directory in /run /var/lib /var/log /opt; do mount -t tmpfs none $directory; done
  mkdir /run/upper /run/work
  mount -t overlay none -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
  rm -rf /etc/trireme
}
empty_machine
ip link set lo up
ip link add eth0 type veth peer eth1
ip address add 192.0.2.11/24 dev eth0
ip address add 192.0.2.21/24 dev eth0
ip link set eth0 up && ip link set eth1 up

"$release/trireme" init --name one --address 192.0.2.11 --tls-san api.example.org --set backup-retention=5 --no-agent --yes
cp /etc/trireme/install.json "$out/init.json"
token=$("$release/trireme" token create --worker | grep -oP -- '--token \K\S+')

export -f empty_machine
export release out token
# shellcheck disable=SC2016 # The inner shell expands it.
unshare --mount bash -euc 'empty_machine
  containerd >/var/log/containerd.log 2>&1 &
  until ctr version >/dev/null 2>&1; do sleep 1; done
  "$release/trireme" join 192.0.2.11 --token "$token" --worker --name two --address 192.0.2.21 \
    --agent-arg=--disable=network,proxy,dns &
  # The record is the first file that the command writes.
  until [ -s /etc/trireme/install.json ]; do kill -0 $!; sleep 0.05; done
  cp /etc/trireme/install.json "$out/join.json"'
