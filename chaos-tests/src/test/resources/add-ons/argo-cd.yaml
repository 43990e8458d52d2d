# Argo CD without its web server, a git server and Prometheus. They run from the host's files: PROGRAMS is their conda environment.
apiVersion: v1
kind: List
items:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: applications.argoproj.io}
    spec:
      group: argoproj.io
      scope: Namespaced
      names: {kind: Application, plural: applications}
      versions: &versions
        - name: v1alpha1
          served: true
          storage: true
          schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: appprojects.argoproj.io}
    spec:
      group: argoproj.io
      scope: Namespaced
      names: {kind: AppProject, plural: appprojects}
      versions: *versions
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: NAMESPACE}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
    subjects: [{kind: ServiceAccount, name: default, namespace: NAMESPACE}]
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}}
  - apiVersion: v1
    kind: Secret
    metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd}}
    stringData: {server.secretkey: test}
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: prometheus}
    data:
      prometheus.yaml: |
        global: {scrape_interval: 2s}
        scrape_configs:
          - job_name: application
            kubernetes_sd_configs:
              - role: pod
                selectors: [{role: pod, label: app=application}]
            relabel_configs: [{source_labels: [__meta_kubernetes_pod_name], target_label: pod}]
  - apiVersion: v1
    kind: Service
    metadata: {name: sources}
    spec:
      selector: {app: sources}
      ports: [{name: git, port: 9418}, {name: redis, port: 6379}, {name: manifests, port: 8081}]
  - apiVersion: v1
    kind: Pod
    metadata: {name: sources, labels: {app: sources}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: &volumes
        - {name: programs, hostPath: {path: PROGRAMS, type: Directory}}
        - {name: usr, hostPath: {path: /usr, type: Directory}}
        - {name: tmp, emptyDir: {}}
        - {name: prometheus, configMap: {name: prometheus}}
      containers:
        - &program
          name: git
          image: localhost/trireme/busybox:1
          command: [sh, -c, git init -b main /tmp/application && exec git daemon --export-all --base-path=/tmp]
          volumeMounts:
            - {name: programs, mountPath: /programs, readOnly: true}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: usr, subPath: lib, mountPath: /lib, readOnly: true}
            - {name: usr, subPath: lib64, mountPath: /lib64, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: prometheus, mountPath: /etc/prometheus}
          env:
            - {name: PATH, value: '/bin:/usr/bin:/programs/bin'}
            - {name: HOME, value: /tmp}
            - {name: ARGOCD_GPG_ENABLED, value: 'false'}
        - <<: *program
          name: redis
          command: [redis-server, --protected-mode, 'no', --save, '']
        - <<: *program
          name: manifests
          command:
            - sh
            - -c
            - ARGOCD_BINARY_NAME=argocd-repo-server exec argocd --redis=sources:6379 --revision-cache-expiration=2s
  - apiVersion: v1
    kind: Pod
    metadata: {name: argo-cd}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: *volumes
      containers:
        - <<: *program
          name: controller
          command:
            - sh
            - -c
            - >-
              ARGOCD_BINARY_NAME=argocd-application-controller exec argocd
              --redis=sources:6379 --repo-server=sources:8081 --app-resync=5 --app-resync-jitter=0
  - apiVersion: v1
    kind: Pod
    metadata: {name: prometheus}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: *volumes
      containers:
        - <<: *program
          name: prometheus
          command: [/programs/bin/prometheus, --config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/tmp]
