# The node plugin of the real ceph-csi, with the programs and libraries of the worker.
apiVersion: v1
kind: ConfigMap
metadata: {name: ceph-csi}
data:
  config.json: '[{"clusterID": "test", "monitors": ["172.31.0.1:6789"]}]'
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: ceph-csi}
spec:
  selector: {matchLabels: {app: ceph-csi}}
  template:
    metadata: {labels: {app: ceph-csi}}
    spec:
      hostNetwork: true
      hostPID: true
      dnsPolicy: Default
      priorityClassName: system-node-critical
      containers:
        - name: plugin
          image: localhost/trireme/busybox:1
          command:
            - /bin/sh
            - -ec
            - |
              # The pods have no route to the API's Service.
              unset KUBERNETES_SERVICE_HOST
              mkdir -p /tmp/csi/keys
              PATH=/usr/sbin:/usr/bin exec /usr/local/bin/cephcsi --type=rbd --nodeserver --nodeid="$(hostname)" --v=5 \
                --drivername=rbd.test.trireme.io --endpoint=unix:///var/lib/kubelet/plugins/ceph-csi.sock
          securityContext: {privileged: true}
          volumeMounts:
            - {name: plugins, mountPath: /var/lib/kubelet/plugins, mountPropagation: Bidirectional}
            - {name: pods, mountPath: /var/lib/kubelet/pods, mountPropagation: Bidirectional}
            - {name: config, mountPath: /etc/ceph-csi-config}
            - {name: ceph, mountPath: /etc/ceph}
            - {name: dev, mountPath: /dev}
            - {name: sys, mountPath: /sys}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: lib, mountPath: /lib, readOnly: true}
            - {name: lib64, mountPath: /lib64, readOnly: true}
      volumes:
        - {name: plugins, hostPath: {path: /var/lib/kubelet/plugins}}
        - {name: pods, hostPath: {path: /var/lib/kubelet/pods}}
        - {name: config, configMap: {name: ceph-csi}}
        - {name: ceph, hostPath: {path: /etc/ceph}}
        - {name: dev, hostPath: {path: /dev}}
        - {name: sys, hostPath: {path: /sys}}
        - {name: usr, hostPath: {path: /usr}}
        - {name: lib, hostPath: {path: /lib}}
        - {name: lib64, hostPath: {path: /lib64}}
