# Prometheus finds and scrapes the servers, the agents and the containers. It needs HTTP service discovery
# (Prometheus 2.28), but no Kubernetes discovery, which Debian's build lacks.
#
# 1. Replace 192.0.2.10:6443 with the address of your balancer or virtual IP, or of one server.
# 2. Copy this file, the two alert files and the cluster's ca.crt to /etc/prometheus.
# 3. Create a token there that may read metrics and nothing else:
#
#      kubectl apply -f prometheus-rbac.yaml
#      kubectl wait secret/prometheus -n kube-system --for=jsonpath='{.data.token}'
#      kubectl get secret prometheus -n kube-system -o jsonpath='{.data.token}' | base64 -d > token
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [prometheus-alerts.yaml, prometheus-node-alerts.yaml]

# Keep `type: Bearer`: without it, the discovery of Prometheus 2.42 sends the token with no scheme.
scrape_configs:
  # Each server is scraped directly. Prometheus keeps its targets while discovery fails.
  - job_name: trireme
    scheme: https
    tls_config: {ca_file: ca.crt}
    authorization: {type: Bearer, credentials_file: token}
    http_sd_configs:
      - url: https://192.0.2.10:6443/trireme/v1/monitoring/servers
        tls_config: {ca_file: ca.crt}
        authorization: {type: Bearer, credentials_file: token}

  # The agent, containers and probes of each node, scraped through the address below.
  - job_name: kubelet
    scheme: https
    tls_config: {ca_file: ca.crt}
    authorization: {type: Bearer, credentials_file: token}
    http_sd_configs:
      - url: https://192.0.2.10:6443/trireme/v1/monitoring/nodes
        tls_config: {ca_file: ca.crt}
        authorization: {type: Bearer, credentials_file: token}
