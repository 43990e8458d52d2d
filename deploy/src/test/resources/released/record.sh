#!/usr/bin/env bash
# Records what a released build stores and serves: record.sh CHECKOUT_OF_THE_RELEASE OUT
# The checkout must be built. Needs kubectl, etcdctl and jar.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
release=$(cd "$1" && pwd) work=$(mktemp -d)
mkdir -p "$2" && cd "$2"
export TRIREME_NO_BUILD=1 KUBECONFIG=$work/trireme.kubeconfig
trireme() { "$release/trireme" "$@" --dir "$work"; }
trap 'trireme down --delete' EXIT

trireme up --servers 1 --nodes 1 --port 0 --wait 300
eval "$(trireme store env)"
export ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
kubectl apply -f "$here/objects.yaml"
# A graceful stop writes the objects so far to RocksDB's files.
trireme down
trireme up --wait 300
kubectl wait --for=condition=Established crd/widgets.example.org --timeout=120s
kubectl apply --server-side -f - <<<'{"apiVersion":"example.org/v1","kind":"Widget","metadata":{"name":"one","namespace":"shop"},"spec":{"size":3}}'
kubectl -n shop rollout status deployment/web --timeout=120s
kubectl -n shop get configmap/settings secret/password service/web deployment/web cronjob/report pvc/data \
  role/reader widget/one --show-managed-fields -o json >objects.json
for _ in 1 2 3 4 5; do trireme status -o json >status.json && break; done
for path in status leaders members cluster; do kubectl get --raw "/trireme/v1/$path" >"v1-$path.json"; done
# Ratis puts the ids of the member and its group into its metric names.
kubectl get --raw /metrics | awk '$2 == "TYPE" && $3 !~ /^ratis_/ { print $3 }' | LC_ALL=C sort -u >metrics.txt

# Each .keys file is the content of its backup.
backup() {
  local revision
  revision=$(trireme store backup "$PWD/$1" | awk '$1 == "revision" { last = $2 } END { print last }')
  etcdctl get '' --prefix --rev "$revision" -w json >"$1.keys"
}
etcdctl user add reader:example
backup format-3.backup

# After a kill, the last writes are only in the Raft log.
kill -9 "$(cut -d' ' -f1 "$work/run/server-1.pid")"
sleep 1
data=$(sed -n 's/^data-dir: *//p' "$work"/server-1/server.yaml | tr -d "\"'")
rm -r "$data/native"
# These keys protect nothing but the example objects.
cp "$work"/server-1/server.yaml "$work"/pki/{encryption,recovery}.key .
jar --create --no-manifest --file stored.zip ./*.backup* ./*.key objects.json server.yaml -C "${data%/*}" "${data##*/}"
rm ./*.backup* ./*.key objects.json server.yaml
