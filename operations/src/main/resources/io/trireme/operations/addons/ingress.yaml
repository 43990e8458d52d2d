# The add-on `ingress`. IngressAddon sets the image, the replicas and the address, and leaves out
# the GatewayClass and the provider's arguments while the cluster has no Gateway API.
apiVersion: v1
kind: Namespace
metadata:
  name: trireme-ingress
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: traefik}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: 'trireme:addon:ingress'}
rules:
  - apiGroups: ['']
    resources: [configmaps, namespaces, nodes, secrets, services]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses, ingresses]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [update]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses, gateways, grpcroutes, httproutes, referencegrants, tlsroutes]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - backendtlspolicies/status
      - gatewayclasses/status
      - gateways/status
      - grpcroutes/status
      - httproutes/status
      - tlsroutes/status
    verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: 'trireme:addon:ingress'}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: 'trireme:addon:ingress'}
subjects: [{kind: ServiceAccount, name: traefik, namespace: trireme-ingress}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: traefik}
spec: {controller: traefik.io/ingress-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: traefik}
spec: {controllerName: traefik.io/gateway-controller}
---
# A request that finds no connection to its pod, as on a dead node, goes to the next pod.
apiVersion: v1
kind: ConfigMap
metadata: {name: traefik}
data:
  middlewares.yaml: |
    http:
      middlewares:
        retry:
          retry: {attempts: 4}
---
apiVersion: v1
kind: Service
metadata: {name: traefik}
spec:
  type: LoadBalancer
  # The address is on a node with a replica, so it works as soon as it has moved, and Traefik sees
  # the client's address.
  externalTrafficPolicy: Local
  selector: {app.kubernetes.io/name: traefik}
  ports:
    - {name: web, port: 80, targetPort: web}
    - {name: websecure, port: 443, targetPort: websecure}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: traefik}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {app.kubernetes.io/name: traefik}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: traefik
  annotations: {trireme.io/addon-min-available: '1'}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: traefik}}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 1}
  template:
    metadata:
      labels: {app.kubernetes.io/name: traefik}
    spec:
      serviceAccountName: traefik
      priorityClassName: system-cluster-critical
      nodeSelector: {kubernetes.io/os: linux}
      # With one node, the second replica waits for the next node to join. Pods are never moved, so
      # it would otherwise stay beside the first.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          minDomains: 2
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app.kubernetes.io/name: traefik}}
          matchLabelKeys: [pod-template-hash]
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
        # A Gateway's listener must name the port on which Traefik listens.
        sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: '0'}]
      containers:
        - name: traefik
          args:
            - --global.checkNewVersion=false
            - --global.sendAnonymousUsage=false
            - --ping
            - --metrics.prometheus
            - --entryPoints.traefik.address=:8080
            - --entryPoints.web.address=:80
            - --entryPoints.web.http.middlewares=retry@file
            - --entryPoints.websecure.address=:443
            - --entryPoints.websecure.http.middlewares=retry@file
            - --entryPoints.websecure.http.tls
            - --serversTransport.forwardingTimeouts.dialTimeout=1s
            - --providers.providersThrottleDuration=200ms
            - --providers.file.filename=/etc/traefik/dynamic/middlewares.yaml
            # Without it, the prefix /api would also match /apidocs.
            - --providers.kubernetesIngress.strictPrefixMatching
            - --providers.kubernetesIngress.ingressEndpoint.publishedService=trireme-ingress/traefik
            - --providers.kubernetesGateway.statusAddress.service.namespace=trireme-ingress
            - --providers.kubernetesGateway.statusAddress.service.name=traefik
          # By default, client-go needs 45 s to notice that its API server's machine is gone.
          env:
            - {name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: '1'}
            - {name: HTTP2_PING_TIMEOUT_SECONDS, value: '3'}
          ports:
            - {name: web, containerPort: 80}
            - {name: websecure, containerPort: 443}
            - {name: metrics, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /ping, port: metrics}
            # /ping responds before the routes are loaded.
            initialDelaySeconds: 3
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /ping, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            # Serves until the address has left the node.
            preStop: {sleep: {seconds: 5}}
          resources:
            requests: {cpu: 100m, memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts: [{name: dynamic, mountPath: /etc/traefik/dynamic, readOnly: true}]
      volumes: [{name: dynamic, configMap: {name: traefik}}]
