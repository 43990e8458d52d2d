apiVersion: v1
kind: Secret
metadata: {name: page}
stringData: {index.html: sesame}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      tolerations: [{key: node-role.kubernetes.io/control-plane}]
      topologySpreadConstraints:
      - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: web}}}
      containers:
      - name: main
        image: localhost/web:1
        command: [sh, -c, 'echo started; trap exit TERM; httpd -f -h /page & wait']
        readinessProbe: {httpGet: {port: 80}, periodSeconds: 2, timeoutSeconds: 10}
        lifecycle: {preStop: {sleep: {seconds: 10}}}
        volumeMounts: [{name: page, mountPath: /page}, {name: plugins, mountPath: /plugins}]
      volumes:
      - {name: page, secret: {secretName: page}}
      - {name: plugins, hostPath: {path: /var/lib/kubelet/plugins_registry}} # as in a CSI driver
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}
