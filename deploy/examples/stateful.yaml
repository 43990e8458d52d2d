# A StatefulSet of one that moves when its node is lost. It appends its pod's uid and node to a file ten times a second.
#   kubectl apply -f deploy/examples/stateful.yaml
# The volume is the directory of a cluster of `trireme up --runtime containerd`, which all of its nodes share.
# On real machines, use a claim of a CSI driver instead. See docs/concepts/stateful-failover.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: writer
spec:
  selector:
    matchLabels: {app: writer}
  template:
    metadata:
      labels: {app: writer}
      annotations:
        trireme.io/failover: fenced
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: writer
          image: localhost/trireme/busybox:1
          command:
            - sh
            - -c
            - trap 'exit 0' TERM; while :; do echo "$POD_UID $NODE" >>"/data/$NAMESPACE"; sleep 0.1; done
          env:
            - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          hostPath: {path: /run/trireme/cluster/writes, type: DirectoryOrCreate}
