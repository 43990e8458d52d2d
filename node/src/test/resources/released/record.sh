#!/usr/bin/env bash
# Records what a released agent keeps about its cluster: record.sh CHECKOUT_OF_THE_RELEASE OUT
# The checkout must be built. Needs root, and what real nodes need.
set -euo pipefail
release=$(cd "$1" && pwd) work=$(mktemp -d)
export TRIREME_NO_BUILD=1
trap '"$release/trireme" down --delete --dir "$work"' EXIT

"$release/trireme" up --runtime containerd --servers 1 --nodes 1 --port 0 --wait 300 --dir "$work"
state=$work/node-1/var/lib/trireme/agent
until [ -e "$state/kubelet-serving.pem" ]; do sleep 1; done
# The keys protect nothing: their cluster is deleted.
mkdir -p "$2"
jar --create --no-manifest --file "$2/agent.zip" -C "${state%/*}" agent
