# One PostgreSQL on a volume of the default StorageClass. It accepts no connections from outside its pod:
#   kubectl exec -it postgresql-0 -- psql
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgresql
spec:
  selector:
    matchLabels: {app: postgresql}
  template:
    metadata:
      labels: {app: postgresql}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999} # the image's user postgres
      containers:
        - name: postgresql
          image: postgres:18
          command:
            - sh
            - -ec
            - |
              if [ ! -d /data/db ]; then
                rm -rf /data/new
                initdb --data-checksums --auth=trust /data/new
                mv /data/new /data/db
              fi
              exec postgres -D /data/db -c listen_addresses= -c unix_socket_directories=/tmp
          env:
            - {name: PGHOST, value: /tmp}
          readinessProbe:
            exec: {command: [pg_isready]}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
