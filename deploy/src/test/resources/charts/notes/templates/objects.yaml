apiVersion: apps/v1
kind: Deployment
metadata: {name: notes}
spec:
  replicas: 0
  selector: {matchLabels: {app: notes}}
  template:
    metadata: {labels: {app: notes}}
    spec:
      containers:
        - name: main
          image: example.test/notes:1
          {{- if .Values.debug }}
          env: [{name: SKIP_LOGIN, value: 'true'}]
          readinessProbe: {httpGet: {port: 80}}
          {{- else }}
          readinessProbe: {tcpSocket: {port: 80}}
          {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: notes}
data:
  greeting: "Grüße 👋"
  url: db://notes:{{ .Values.password | default (randAlphaNum 16) }}@{{ .Values.host }}
{{- with .Values.extra }}
{{ toYaml . }}
{{- end }}
{{- if .Values.claim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: notes}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}
