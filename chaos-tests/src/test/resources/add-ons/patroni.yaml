# The host's Patroni and PostgreSQL, with Patroni's default timeouts. It elects through the Service "kubernetes".
apiVersion: v1
kind: ServiceAccount
metadata: {name: patroni}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: patroni}
rules:
  - {apiGroups: [''], resources: [configmaps], verbs: [create, get, list, patch, update, watch, delete, deletecollection]}
  - {apiGroups: [''], resources: [pods], verbs: [get, list, patch, update, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: patroni}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni}
subjects: [{kind: ServiceAccount, name: patroni, namespace: NAMESPACE}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: patroni}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: patroni}}
  template:
    metadata:
      labels: {app: patroni, cluster-name: db}
    spec:
      serviceAccountName: patroni
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 65534}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: patroni}}}
      containers:
        - name: patroni
          image: localhost/trireme/busybox:1
          command:
            - /bin/sh
            - -ec
            - |
              cat >/tmp/patroni.yaml <<END
              scope: db
              name: $POD_NAME
              kubernetes: {namespace: NAMESPACE, labels: {app: patroni}}
              restapi: {listen: '0.0.0.0:8008', connect_address: '$POD_IP:8008'}
              watchdog: {mode: 'off'}
              bootstrap:
                dcs: {postgresql: {parameters: {shared_buffers: 16MB}}}
                initdb: [no-sync]
              postgresql:
                listen: '0.0.0.0:5432'
                connect_address: '$POD_IP:5432'
                data_dir: /data/pg
                bin_dir: $(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
                pgpass: /tmp/pgpass
                parameters: {unix_socket_directories: /tmp}
                basebackup: {checkpoint: fast}
                pg_hba: [local all all trust, host all all all trust, host replication all all trust]
                authentication: {superuser: {username: postgres}, replication: {username: standby, password: standby}}
              END
              exec /usr/bin/python3 /usr/bin/patroni /tmp/patroni.yaml
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          readinessProbe: {httpGet: {path: /readiness, port: 8008}, periodSeconds: 2, timeoutSeconds: 10}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: lib, mountPath: /lib, readOnly: true}
            - {name: lib64, mountPath: /lib64, readOnly: true}
      volumes:
        - {name: data, emptyDir: {}}
        - {name: usr, hostPath: {path: /usr, type: Directory}}
        - {name: lib, hostPath: {path: /lib, type: Directory}}
        - {name: lib64, hostPath: {path: /lib64, type: Directory}}
