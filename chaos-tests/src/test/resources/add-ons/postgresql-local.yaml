# PostgreSQL on the default StorageClass. Its programs are those below HOST_ROOT on each node.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgresql}
spec:
  selector: {matchLabels: {app: postgresql}}
  template:
    metadata:
      labels: {app: postgresql}
    spec:
      securityContext: {runAsUser: 65534}
      containers:
        - name: postgresql
          image: localhost/trireme/busybox:1
          command:
            - /bin/sh
            - -ec
            - |
              PATH=/bin:$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
              if [ ! -d /data/pg ]; then
                initdb --data-checksums --auth=trust --username=postgres /data/pg
                echo 'host all all all trust' >>/data/pg/pg_hba.conf
              fi
              # Process ids repeat in containers, so a stale lock file can name a live process.
              rm -f /data/pg/postmaster.pid
              exec postgres -D /data/pg -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB -c max_wal_size=64MB
          # A fast shutdown, which does not wait for the clients.
          lifecycle: {preStop: {exec: {command: [/bin/kill, -INT, '1']}}}
          readinessProbe: {exec: {command: [/bin/sh, -c, '/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1']}, periodSeconds: 1, timeoutSeconds: 5}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: lib, mountPath: /lib, readOnly: true}
            - {name: lib64, mountPath: /lib64, readOnly: true}
      volumes:
        - {name: usr, hostPath: {path: HOST_ROOT/usr, type: Directory}}
        - {name: lib, hostPath: {path: HOST_ROOT/lib, type: Directory}}
        - {name: lib64, hostPath: {path: HOST_ROOT/lib64, type: Directory}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Gi}}}
