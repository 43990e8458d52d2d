# The worker's PostgreSQL as a fenced StatefulSet of one, on the RBD image IMAGE.
apiVersion: v1
kind: PersistentVolume
metadata: {name: IMAGE}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 512Mi}
  csi:
    driver: rbd.test.trireme.io
    volumeHandle: IMAGE
    fsType: ext4
    # Only the real ceph-csi reads these.
    volumeAttributes: {clusterID: test, pool: rbd, staticVolume: "true", imageFeatures: layering}
    nodeStageSecretRef: {namespace: default, name: ceph}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: IMAGE}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 512Mi}}, storageClassName: '', volumeName: IMAGE}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: IMAGE}
spec:
  selector: {matchLabels: {app: IMAGE}}
  template:
    metadata:
      labels: {app: IMAGE}
      annotations: {trireme.io/failover: fenced}
    spec:
      hostNetwork: true
      dnsPolicy: Default
      terminationGracePeriodSeconds: 5
      securityContext: {runAsUser: 65534}
      containers:
        - name: postgresql
          image: localhost/trireme/busybox:1
          command:
            - /bin/sh
            - -ec
            - |
              # Process ids repeat in containers, so a stale lock file can name a live process.
              rm -f /data/pg/postmaster.pid
              exec /usr/lib/postgresql/17/bin/postgres -D /data/pg -c listen_addresses='*' -c unix_socket_directories= \
                -c shared_buffers=16MB -c recovery_init_sync_method=syncfs -c cluster_name="$NODE $POD_UID"
          env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: lib, mountPath: /lib, readOnly: true}
            - {name: lib64, mountPath: /lib64, readOnly: true}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: IMAGE}}
        - {name: usr, hostPath: {path: /usr, type: Directory}}
        - {name: lib, hostPath: {path: /lib, type: Directory}}
        - {name: lib64, hostPath: {path: /lib64, type: Directory}}
