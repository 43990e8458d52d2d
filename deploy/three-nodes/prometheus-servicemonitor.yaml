# Scrape jobs for the Prometheus operator. Apply this file and prometheus-rule.yaml in Prometheus' namespace.
# Prometheus' ServiceAccount needs `get` on /metrics and nodes/metrics, which kube-prometheus grants.
#
# A server runs the scheduler and the controller manager, and an agent runs the service proxy. Their metrics get the
# job names that kube-prometheus' alerts and dashboards expect.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: trireme
  labels: {app.kubernetes.io/part-of: trireme}
spec:
  namespaceSelector: {matchNames: [default]}
  selector:
    matchLabels: {component: apiserver, provider: kubernetes}
  endpoints:
    - &server
      port: https
      scheme: https
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig: {caFile: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt, serverName: kubernetes}
      relabelings:
        - {action: replace, targetLabel: job, replacement: trireme}
        - {action: replace, targetLabel: server, sourceLabels: [__address__]}
      metricRelabelings:
        # Other jobs have these, and kube-prometheus' availability rules would count them twice.
        - {action: drop, sourceLabels: [__name__], regex: "(apiserver_request_sli|scheduler|workqueue)_.*"}
    - <<: *server
      relabelings:
        - {action: replace, targetLabel: job, replacement: kube-scheduler}
      metricRelabelings:
        - {action: keep, sourceLabels: [__name__], regex: "(scheduler|process)_.*"}
    - <<: *server
      relabelings:
        - {action: replace, targetLabel: job, replacement: kube-controller-manager}
      metricRelabelings:
        - {action: keep, sourceLabels: [__name__], regex: "(workqueue|rest_client|process)_.*"}
---
# The operator maintains the Service `kubelet`.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: trireme-proxy
  labels: {app.kubernetes.io/part-of: trireme}
spec:
  namespaceSelector: {matchNames: [kube-system]}
  selector:
    matchLabels: {app.kubernetes.io/name: kubelet}
  endpoints:
    - port: https-metrics
      scheme: https
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      # As in kube-prometheus' job `kubelet`. The certificate of a node on a server's machine has no IP address.
      tlsConfig: {insecureSkipVerify: true}
      relabelings:
        - {action: replace, targetLabel: job, replacement: kube-proxy}
      metricRelabelings:
        - {action: keep, sourceLabels: [__name__], regex: "(kubeproxy|process)_.*"}
