# A web server with three replicas, its Service, and a client that calls it by name.
#   sudo ./trireme up --runtime containerd
#   kubectl apply -f deploy/examples/web.yaml
#   kubectl logs -f client
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: web}
      containers:
        - name: web
          image: localhost/trireme/busybox:1
          command:
            - sh
            - -c
            - |
              echo "hello from $HOSTNAME" >/var/www/index.html
              trap 'exit 0' TERM # process 1 ignores signals that it does not handle
              httpd -f -p 8080 -h /var/www &
              wait $!
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            # Keeps serving until every node has taken the pod out of the Service.
            preStop:
              sleep: {seconds: 5}
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: {app: web}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  containers:
    - name: client
      image: localhost/trireme/busybox:1
      command:
        - sh
        - -c
        - |
          trap 'exit 0' TERM
          until wget -q -O /dev/null http://web 2>/dev/null; do sleep 1; done # web may start later
          while :; do wget -q -O - http://web; sleep 1; done
