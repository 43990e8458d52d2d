#!/usr/bin/env bash
# Records what a released agent keeps about its cluster and its pods: record.sh CHECKOUT_OF_THE_RELEASE OUT
# The checkout must be built. Needs root, kubectl, and what real nodes need.
set -euo pipefail
release=$(cd "$1" && pwd) work=$(mktemp -d)
export TRIREME_NO_BUILD=1 KUBECONFIG=$work/trireme.kubeconfig
trap '"$release/trireme" down --delete --yes --dir "$work"' EXIT

"$release/trireme" up --runtime containerd --servers 1 --nodes 1 --port 0 --wait 300 --dir "$work"
kubectl apply -f - <<'YAML'
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {greeting: hello}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data}
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
- apiVersion: v1
  kind: Pod
  metadata: {name: writer}
  spec:
    automountServiceAccountToken: false
    containers:
    - name: main
      image: localhost/trireme/busybox:1
      command: [sh, -c, 'echo kept >/data/file; echo scratch >/scratch/file; exec sleep 3600']
      volumeMounts: [{name: data, mountPath: /data}, {name: scratch, mountPath: /scratch}, {name: settings, mountPath: /settings}]
    terminationGracePeriodSeconds: 0
    volumes:
    - {name: data, persistentVolumeClaim: {claimName: data}}
    - {name: scratch, emptyDir: {}}
    - {name: settings, configMap: {name: settings}}
YAML
kubectl wait --for=condition=Ready pod/writer --timeout=120s
root=$work/node-1/var/lib
until [ -e "$root/trireme/agent/kubelet-serving.pem" ] &&
  find "$root/trireme/agent/saved-state" -name 'pods-*' | grep -q . && grep -qs . "$root"/trireme-volumes/*/file; do sleep 1; done
# The keys protect nothing: their cluster is deleted. tar keeps the volumes' modes and links.
mkdir -p "$2"
jar --create --no-manifest --file "$2/agent.zip" -C "$root/trireme" agent
tar -czf "$2/volumes.tar.gz" -C "$root" trireme/kubelet/pods trireme-volumes
