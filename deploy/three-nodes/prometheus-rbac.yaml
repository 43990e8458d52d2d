# The account of prometheus.yaml. It may read the metrics of servers and nodes, and nothing else.
apiVersion: v1
kind: ServiceAccount
metadata: {name: prometheus, namespace: kube-system}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: prometheus
  namespace: kube-system
  annotations: {kubernetes.io/service-account.name: prometheus}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "trireme:prometheus"}
rules:
  - {verbs: [get], nonResourceURLs: [/metrics, /trireme/v1/monitoring/*]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "trireme:prometheus"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "trireme:prometheus"}
subjects:
  - {kind: ServiceAccount, name: prometheus, namespace: kube-system}
