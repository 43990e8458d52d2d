# An example for Prometheus: reads /metrics of each server. Copy this file and prometheus-alerts.yaml to
# /etc/prometheus, with the cluster's ca.crt and a token of a user who may read metrics and nothing else:
#
#   kubectl create serviceaccount prometheus -n kube-system
#   kubectl create clusterrolebinding prometheus --clusterrole=system:monitoring \
#     --serviceaccount=kube-system:prometheus
#   kubectl apply -f - <<'END'
#   apiVersion: v1
#   kind: Secret
#   type: kubernetes.io/service-account-token
#   metadata:
#     name: prometheus
#     namespace: kube-system
#     annotations: {kubernetes.io/service-account.name: prometheus}
#   END
#   kubectl wait secret/prometheus -n kube-system --for=jsonpath='{.data.token}'
#   kubectl get secret prometheus -n kube-system -o jsonpath='{.data.token}' | base64 -d > token
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [prometheus-alerts.yaml]

scrape_configs:
  - job_name: trireme
    scheme: https
    tls_config:
      ca_file: ca.crt
    authorization:
      credentials_file: token
    static_configs:
      # Scrape each server directly, not through the balancer: each reports only its own metrics.
      - targets: ["192.0.2.11:6443", "192.0.2.12:6443", "192.0.2.13:6443"]
