# Alerts for nodes and containers. Severity `page` needs immediate attention.
# Every server serves the runbooks, so `runbook_url` names one that responded to the last scrape.
groups:
  - name: trireme-nodes
    rules:
      - alert: TriremeAgentDown
        expr: up{job="kubelet",metrics_path="/metrics"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The agent of {{ $labels.node }} cannot be scraped. Check the machine, its service trireme-agent and its port 10250."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeagentdown
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeagentdown'
      - alert: TriremeNodeCertificateExpires
        expr: min by (node) ({__name__=~"kubelet_certificate_manager_(client|server)_ttl_seconds"}) < 7 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "A certificate of {{ $labels.node }} expires in {{ $value | humanizeDuration }}. The agent's log says why it is not renewed."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremenodecertificateexpires
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremenodecertificateexpires'
      - alert: TriremeNodeMemoryNearlyFull
        expr: container_memory_working_set_bytes{id="/"} / on (node) machine_memory_bytes > 0.9
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} uses {{ $value | humanizePercentage }} of its memory and may evict pods. Set memory requests, or add a node."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremenodememorynearlyfull
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremenodememorynearlyfull'
      - alert: TriremeNodeDiskNearlyFull
        expr: container_fs_usage_bytes{id="/"} / container_fs_limit_bytes{id="/"} > 0.85
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The kubelet's disk on {{ $labels.node }} is {{ $value | humanizePercentage }} full. Free up space before pods are evicted."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremenodedisknearlyfull
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremenodedisknearlyfull'
      - alert: TriremeServiceProxyFails
        expr: max by (node) (increase(kubeproxy_sync_proxy_rules_nftables_sync_failures_total[5m])) > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} cannot program its Services, so their traffic goes to old endpoints. The agent's log has nft's error."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeserviceproxyfails
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeserviceproxyfails'
      - alert: TriremeContainerNearMemoryLimit
        expr: container_memory_working_set_bytes{container!=""} / (container_spec_memory_limit_bytes != 0) > 0.95
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.container }} of {{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its memory limit, at which it is killed."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontainernearmemorylimit
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremecontainernearmemorylimit'
      - alert: TriremeContainerThrottled
        expr: rate(container_cpu_cfs_throttled_periods_total{container!=""}[5m]) / rate(container_cpu_cfs_periods_total[5m]) > 0.5
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.container }} of {{ $labels.namespace }}/{{ $labels.pod }} hits its CPU limit in {{ $value | humanizePercentage }} of all periods."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontainerthrottled
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremecontainerthrottled'
