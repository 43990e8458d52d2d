#!/usr/bin/env bash
# Records what a released build stores and serves: record.sh CHECKOUT_OF_THE_RELEASE OUT
# The checkout must be built. Needs kubectl, etcdctl, helm and jar.
# The recorded keys protect nothing but the example objects.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
release=$(cd "$1" && pwd) work=$(mktemp -d) stored=$(mktemp -d)
mkdir -p "$2" "$stored/off-site" && out=$(cd "$2" && pwd) && cd "$stored"
export TRIREME_NO_BUILD=1 KUBECONFIG=$work/trireme.kubeconfig
trireme() { "$release/trireme" "$@" --dir "$work"; }
trap 'trireme down --delete --yes; rm -rf "$stored" "$work".recovery-*' EXIT

rm -rf "$out/prepared"
"$release/trireme" prepare "$out/prepared" --create-within 0
rm "$out/prepared/recovery.key"

trireme up --servers 1 --nodes 1 --port 0 --wait 300 --set "archive-url=$stored/off-site"
eval "$(trireme store env)"
export ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
kubectl apply -f "$here/objects.yaml"
trireme addon add - --name plain --namespace shop --yes \
  <<<'{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"plain"},"data":{"greeting":"Grüße"}}'
trireme addon add --chart "$here/../charts/notes" --name stored --namespace stored --set password=first --yes
trireme config set backup-retention=5 --allow-downtime --yes
# A graceful stop writes the objects so far to RocksDB's files.
trireme down
trireme up --wait 300
kubectl wait --for=condition=Established crd/widgets.example.org --timeout=120s
cp "$work/pki/recovery.key" old-recovery.key
until [ -n "$(find off-site -name 'full-*')" ]; do sleep 1; done
trireme secrets rotate-recovery-key --yes
kubectl apply --server-side -f - <<<'{"apiVersion":"example.org/v1","kind":"Widget","metadata":{"name":"one","namespace":"shop"},"spec":{"size":3}}'
kubectl -n shop rollout status deployment/web --timeout=120s
kubectl -n shop get configmap/settings secret/password service/web deployment/web cronjob/report pvc/data \
  role/reader widget/one --show-managed-fields -o json >objects.json
trireme addon list -o json >addons.json
trireme config get -o json >settings.json
for _ in 1 2 3 4 5; do trireme status -o json >"$out/status.json" && break; done
for path in status leaders members cluster; do kubectl get --raw "/trireme/v1/$path" >"$out/v1-$path.json"; done
# Ratis puts the ids of the member and its group into its metric names.
kubectl get --raw /metrics | awk '$2 == "TYPE" && $3 !~ /^ratis_/ { print $3 }' | LC_ALL=C sort -u >"$out/metrics.txt"

# The .keys file is the content of the backup, and of the archive at the same revision.
etcdctl user add reader:example
revision=$(trireme backup create "$PWD/format-3.backup" | awk '$1 == "revision" { last = $2 } END { print last }')
etcdctl get '' --prefix --rev "$revision" -w json >format-3.backup.keys
kubectl -n shop create configmap after-the-backup
until find off-site -name 'changes-*' | awk -F'changes-' -v r="$revision" '$2 + 0 > r { found = 1 } END { exit !found }'; do sleep 1; done

# After a kill, the last writes are only in the Raft log.
kill -9 "$(cut -d' ' -f1 "$work/run/server-1.pid")"
sleep 1
cp -r "$work/server-1/data" "$work/server-1/server.yaml" "$work"/pki/{encryption,recovery}.key .
mkdir markers && cp "$work"/pki/server-1-{founded,known-peers,settings.json} markers
rm -r data/native data/state/LOG*
jar --create --no-manifest --file "$out/stored.zip" .
