# The audit policy of a server without audit-policy-file. The first matching rule applies.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # Sessions in containers. WebSocket clients open them with GET, also through a node's proxy.
  - level: Metadata
    resources:
      - resources: [pods/exec, pods/attach, pods/portforward, nodes/proxy]
  # Reads of Secrets, except those of the cluster's own components.
  - level: None
    userGroups: ["system:nodes"]
    verbs: [get, list, watch]
  - level: None
    users:
      - "system:apiserver"
      - "system:kube-controller-manager"
      - "system:kube-scheduler"
      - "system:trireme:operations"
    verbs: [get, list, watch]
  - level: Metadata
    resources:
      - resources: [secrets]
  - level: Metadata
    nonResourceURLs: [/trireme/v1/history/with-secrets, /trireme/v1/history/undelete-plan, /trireme/v1/history/revert-plan]
  - level: None
    verbs: [get, list, watch, head, options]
  # Reviews store nothing.
  - level: None
    resources:
      - group: authentication.k8s.io
      - group: authorization.k8s.io
  # Heartbeats, status reports and Events of the cluster's own components.
  - level: None
    userGroups: ["system:nodes"]
    verbs: [update, patch]
    namespaces: [kube-node-lease]
  - level: None
    userGroups: ["system:nodes"]
    resources:
      - resources: [nodes/status, pods/status]
  - level: None
    users: ["system:kube-controller-manager", "system:kube-scheduler"]
    verbs: [create, update, patch]
    resources: &events
      - resources: [events]
      - group: events.k8s.io
  - level: None
    userGroups: ["system:nodes", "system:serviceaccounts"]
    verbs: [create, update, patch]
    resources: *events
  # Lease renewals of leader elections, unless another user writes a Lease of the control plane.
  - level: None
    users: ["system:kube-controller-manager", "system:kube-scheduler"]
    verbs: [update, patch]
    resources: &leases
      - group: coordination.k8s.io
        resources: [leases]
  - level: Metadata
    resources:
      - group: coordination.k8s.io
        resources: [leases]
        resourceNames: [kube-controller-manager, kube-scheduler]
  - level: None
    userGroups: ["system:serviceaccounts"]
    verbs: [update, patch]
    resources: *leases
  - level: Metadata
