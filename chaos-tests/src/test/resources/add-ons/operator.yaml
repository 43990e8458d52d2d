# Two replicas of GreetingOperator, on the host's JDK and class path, which the ConfigMap jvm names.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: greetings.operator.test}
spec:
  group: operator.test
  scope: Namespaced
  names: {kind: Greeting, plural: greetings}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {text: {type: string}}}
            status: {type: object, properties: {text: {type: string}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: operator}
rules:
  - apiGroups: ['', coordination.k8s.io, operator.test]
    resources: [configmaps, leases, greetings, greetings/status]
    verbs: ['*']
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: operator}
subjects: [{kind: ServiceAccount, name: default, namespace: NAMESPACE}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: operator}
spec:
  replicas: 2
  selector: {matchLabels: {app: operator}}
  template:
    metadata: {labels: {app: operator}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: operator
          image: localhost/trireme/busybox:1
          envFrom: [{configMapRef: {name: jvm}}]
          command:
            - sh
            - -c
            - |
              cd /var/run/secrets/kubernetes.io/serviceaccount
              export KUBERNETES_AUTH_TOKEN="$(cat token)" KUBERNETES_CERTS_CA_DATA="$(base64 -w0 ca.crt)"
              exec chroot /host "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dkubernetes.auth.tryKubeConfig=false \
                io.trireme.chaostests.nodes.GreetingOperator NAMESPACE
          volumeMounts: [{name: host, mountPath: /host, mountPropagation: HostToContainer}]
      volumes: [{name: host, hostPath: {path: /}}]
