#!/usr/bin/env bash
# Prints the shipped alerts as a PrometheusRule for the Prometheus operator. A package has it as
# share/examples/prometheus-rule.yaml.
set -euo pipefail
cd "$(dirname "$0")/../three-nodes"

cat <<'END'
# The alerts of prometheus-alerts.yaml and prometheus-node-alerts.yaml, for the Prometheus operator.
# They need the job `trireme` of prometheus-servicemonitor.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: trireme
  labels: {app.kubernetes.io/part-of: trireme}
spec:
  groups:
END
sed -s '1,/^groups:$/d; s/^/  /' prometheus-alerts.yaml prometheus-node-alerts.yaml
