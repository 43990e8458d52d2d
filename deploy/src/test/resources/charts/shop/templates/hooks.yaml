{{- range $name, $events := dict "migrate" "pre-install,pre-upgrade" "seed" "post-install" "erase" "pre-delete" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  annotations: {helm.sh/hook: '{{ $events }}'}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 0
  template:
    spec:
      serviceAccountName: {{ eq $name "migrate" | ternary "worker" "default" }}
      restartPolicy: Never
      containers: [{name: main, image: 'example.test/shop:{{ $.Values.tag }}'}]
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: worker
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: '-1'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
