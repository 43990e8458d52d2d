#!/usr/bin/env bash
# Runs a command as a machine outside a local cluster: in a network namespace of its own, plugged into the
# nodes' bridge. The namespace ends with the command, and the host's network is not changed. Needs root.
#   outside-client.sh CLUSTER_DIRECTORY COMMAND [ARGUMENT...]
set -euo pipefail
fail() { echo "outside-client: $1" >&2; exit 1; }

if [ "${1:-}" != --unshared ]; then
  [ $# -ge 2 ] || fail "usage: $0 CLUSTER_DIRECTORY COMMAND [ARGUMENT...]"
  exec unshare --net "$BASH" "$0" --unshared "$@"
fi
cluster=$2
shift 2
PATH=$PATH:/usr/sbin:/sbin

network=$(cut -d' ' -f1 "$cluster/run/network.pid" 2>/dev/null) || network=none
gateway() { nsenter --target "$network" --net ip "$@"; }
[[ $(gateway address show cluster 2>/dev/null) == *172.30.0.1/24* ]] ||
  fail "no cluster with real nodes runs in $cluster"

# A link's name reserves its address. The MAC address follows from it, so the nodes' ARP caches stay valid.
for host in {254..240} none; do
  [ "$host" != none ] || fail "cannot connect to the cluster's bridge; at most 15 clients can run at once"
  if gateway link add "client$host" up master cluster type veth \
    peer name eth0 address "$(printf '02:00:ac:1e:00:%x' "$host")" netns $$ 2>/dev/null; then break; fi
done
ip -batch - <<COMMANDS
link set lo up
link set eth0 up
address add 172.30.0.$host/24 dev eth0
route add 203.0.113.0/24 dev eth0
COMMANDS
exec "$@"
