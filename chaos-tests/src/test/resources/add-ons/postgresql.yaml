# The host's PostgreSQL as a fenced StatefulSet of one, on a volume of the test's CSI driver.
apiVersion: v1
kind: PersistentVolume
metadata: {name: NAMESPACE}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  csi: {driver: NAMESPACE, volumeHandle: data}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: '', volumeName: NAMESPACE}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgresql}
spec:
  selector: {matchLabels: {app: postgresql}}
  template:
    metadata:
      labels: {app: postgresql}
      annotations: {trireme.io/failover: fenced}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 65534}
      containers:
        - name: postgresql
          image: localhost/trireme/busybox:1
          command:
            - /bin/sh
            - -ec
            - |
              PATH=/bin:$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
              # It lives as long as the container, so the file shows when each instance ran.
              while :; do echo "$POD_UID" >>/data/writers; sleep 0.1; done &
              if [ ! -d /data/pg ]; then
                initdb --no-sync --auth=trust --username=postgres /data/pg
                echo 'host all all all trust' >>/data/pg/pg_hba.conf
              fi
              # Process ids repeat in containers, so a stale lock file can name a live process.
              rm -f /data/pg/postmaster.pid
              exec postgres -D /data/pg -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB
          env:
            - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: lib, mountPath: /lib, readOnly: true}
            - {name: lib64, mountPath: /lib64, readOnly: true}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data}}
        - {name: usr, hostPath: {path: /usr, type: Directory}}
        - {name: lib, hostPath: {path: /lib, type: Directory}}
        - {name: lib64, hostPath: {path: /lib64, type: Directory}}
