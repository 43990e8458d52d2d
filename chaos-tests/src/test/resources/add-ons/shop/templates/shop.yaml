apiVersion: v1
kind: Secret
metadata: {name: shop}
stringData:
  password: {{ .Values.password | quote }}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  selector: {app: shop}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  template:
    metadata: {labels: {app: shop}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: main
          image: localhost/trireme/busybox:1
          command: [httpd, -f, -p, "8080", -h, /data]
          env:
            - name: GREETING
              value: {{ .Values.greeting | quote }}
            - {name: PASSWORD, valueFrom: {secretKeyRef: {name: shop, key: password}}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
