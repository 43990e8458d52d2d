# Alerts for a cluster of three servers. Severity `page` needs immediate attention.
# Every server serves the runbooks, so `runbook_url` names one that responded to the last scrape.
groups:
  - name: trireme
    rules:
      - alert: TriremeControlPlaneDown
        # All other pages need the metrics of a running server. No server is left to serve this runbook.
        # The second condition covers a job of another name, such as kube-prometheus's.
        expr: absent(up{job="trireme"} == 1) and absent(trireme_server_version)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No server can be scraped. Run trireme status on a server, and start the servers with systemctl start trireme-server. If they are running, check the token and the network of Prometheus."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontrolplanedown
          runbook_url: file:///opt/trireme/docs/runbooks/alerts.md#triremecontrolplanedown
      - alert: TriremeServerDown
        expr: up{job="trireme"} == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped. Restore it: if another server fails, the cluster loses its quorum."
          runbook: /opt/trireme/docs/runbooks/status.md#server-down
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#server-down'
      - alert: TriremeServerMissing
        # A ServiceMonitor finds the servers in the Service `kubernetes`, which drops a server that is down.
        expr: count(count by (member) (trireme_server_unhealthy)) - count(up{job="trireme"}) > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "The Service kubernetes lacks {{ $value }} of the servers. trireme status shows which are down."
          runbook: /opt/trireme/docs/runbooks/status.md#server-down
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#server-down'
      - alert: TriremeServerUnhealthy
        expr: max by (member, cause) (trireme_server_unhealthy) == 1
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.member }} is unhealthy ({{ $labels.cause }}). trireme status shows the details."
          runbook: /opt/trireme/docs/runbooks/status.md#server-unhealthy
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#server-unhealthy'
      - alert: TriremeComponentStalled
        expr: trireme_component_stalled == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The {{ $labels.name }} on {{ $labels.instance }} holds its Lease and gets no work done. trireme status shows the cause."
          runbook: /opt/trireme/docs/runbooks/status.md#leader-stalled
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#leader-stalled'
      - alert: TriremeServerRestarts
        expr: changes(process_start_time_seconds{job="trireme"}[1h]) > 2
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} keeps restarting. Its log shows why it exited."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeserverrestarts
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeserverrestarts'
      - alert: TriremeStoreWithoutLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has no Raft leader because it cannot reach a quorum. Check the other servers and the network."
          runbook: /opt/trireme/docs/runbooks/status.md#no-quorum
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#no-quorum'
      - alert: TriremeLeaderChangesOften
        expr: increase(etcd_server_leader_changes_seen_total[15m]) > 4
        labels: {severity: ticket}
        annotations:
          summary: "The Raft leader changes frequently. Check disk latency, the network and CPU load."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeleaderchangesoften
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeleaderchangesoften'
      - alert: TriremeNobodyLeads
        # The controller manager or the scheduler; a normal failover takes seconds.
        expr: sum by (name) (leader_election_master_status{job="trireme"}) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.name }} has no leader and is not running. trireme status shows its last leader."
          runbook: /opt/trireme/docs/runbooks/status.md#no-leader
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#no-leader'
      - alert: TriremeStoreFull
        expr: etcd_debugging_server_alarms{alarm_type="NOSPACE"} > 0
        labels: {severity: page}
        annotations:
          summary: "The store has reached its quota and rejects writes. Delete objects or raise quota-backend-bytes."
          runbook: /opt/trireme/docs/runbooks/status.md#store-full
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#store-full'
      - alert: TriremeStoreNearlyFull
        # Above 75% the store compacts its history, so the remaining usage is live objects.
        expr: etcd_mvcc_db_total_size_in_use_in_bytes / etcd_server_quota_backend_bytes > 0.85
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Objects fill {{ $value | humanizePercentage }} of the store's quota. Delete objects or raise quota-backend-bytes."
          runbook: /opt/trireme/docs/runbooks/status.md#store-nearly-full
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#store-nearly-full'
      - alert: TriremeDiskNearlyFull
        expr: trireme_store_disk_free_bytes / trireme_store_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} free on its data-dir's disk. Free up space: the server exits when the disk is full."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremedisknearlyfull
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremedisknearlyfull'
      - alert: TriremeDiskSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The p99 fsync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}. Check its disk: every write waits for an fsync on two servers."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremediskslow
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremediskslow'
      - alert: TriremeHeapNearlyFull
        expr: min_over_time(jvm_memory_heap_used_bytes{job="trireme"}[15m]) / jvm_memory_heap_max_bytes > 0.8
        labels: {severity: page}
        annotations:
          summary: "The heap of {{ $labels.instance }} is nearly full. All servers hold the same objects: raise TRIREME_HEAP_MAX on all."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeheapnearlyfull
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeheapnearlyfull'
      - alert: TriremeObjectMemoryNearlyFull
        expr: trireme_object_memory_bytes / trireme_object_memory_limit_bytes > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Objects take {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}; at 100% creates get 507. Delete objects, or raise TRIREME_HEAP_MAX on all servers."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeobjectmemorynearlyfull
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeobjectmemorynearlyfull'
      - alert: TriremeCertificateEnds
        expr: trireme_certificate_expiration_timestamp_seconds - time() < 21 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: /opt/trireme/docs/runbooks/status.md#certificate-expiring
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#certificate-expiring'
      - alert: TriremeServerRepaired
        expr: time() - trireme_store_last_repair_timestamp_seconds < 86400 and trireme_store_last_repair_timestamp_seconds > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} replaced its damaged or lost data. Check its log and disk."
          runbook: /opt/trireme/docs/runbooks/status.md#self-repair
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#self-repair'
      - alert: TriremeBackupMissing
        expr: time() - trireme_backup_last_success_timestamp_seconds > 2 * (trireme_backup_interval_seconds > 0)
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has no recent backup. Its log says why: look for \"backup failed\"."
          runbook: /opt/trireme/docs/runbooks/status.md#backup-failed
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#backup-failed'
      - alert: TriremeOffSiteBehind
        expr: abs(time() - max by (job) (trireme_archive_offsite_timestamp_seconds)) * max by (job) (trireme_archive_offsite_enabled) > 300
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Recent changes are not off site. `trireme status` says why."
          runbook: /opt/trireme/docs/runbooks/status.md#off-site-behind
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#off-site-behind'
      - alert: TriremeVolumeLost
        expr: max by (job) (trireme_volume_problem{id="volume-lost"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The node of a local volume is down, or lacks its data. `trireme status` names it."
          runbook: /opt/trireme/docs/runbooks/status.md#volume-lost
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#volume-lost'
      - alert: TriremeVolumeWithoutCopy
        expr: max by (job) (trireme_volume_problem{id="volume-without-copy"}) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A local volume has no copy. `trireme status` names it."
          runbook: /opt/trireme/docs/runbooks/status.md#volume-without-copy
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#volume-without-copy'
      - alert: TriremeVolumeCopyLate
        expr: max by (job) (trireme_volume_problem{id="volume-copy-late"}) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The copy of a local volume is late. `trireme status` names it."
          runbook: /opt/trireme/docs/runbooks/status.md#volume-copy-late
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#volume-copy-late'
      - alert: TriremeVolumeCopyDamaged
        expr: max by (job) (trireme_volume_problem{id="volume-copy-damaged"}) > 0
        for: 90m
        labels: {severity: ticket}
        annotations:
          summary: "The copies of a local volume have failed their check. `trireme status` names it."
          runbook: /opt/trireme/docs/runbooks/status.md#volume-copy-damaged
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#volume-copy-damaged'
      - alert: TriremeVolumeOverSize
        expr: max by (job) (trireme_volume_problem{id="volume-over-size"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "A local volume holds more than its size. `trireme status` names it."
          runbook: /opt/trireme/docs/runbooks/status.md#volume-over-size
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#volume-over-size'
      - alert: TriremeArchiveFailing
        expr: trireme_archive_failing + trireme_archive_rehearsal_failed > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The archive of {{ $labels.instance }} is paused or failed its rehearsal. `trireme backup status` says why."
          runbook: /opt/trireme/docs/runbooks/status.md#archive-failing
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/status#archive-failing'
      - alert: TriremeApiErrors
        expr: sum(rate(apiserver_request_total{code=~"5.."}[5m])) / sum(rate(apiserver_request_total[5m])) > 0.05
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of API requests fail with a 5xx status. Check trireme status and the servers' logs."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeapierrors
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeapierrors'
      - alert: TriremeResourceMetricsMissing
        expr: rate(metrics_server_kubelet_request_total{success="false"}[5m]) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot scrape a kubelet, so autoscalers lack the usage of its pods. Its log names the node: look for \"cannot scrape\"."
          runbook: /opt/trireme/docs/runbooks/alerts.md#triremeresourcemetricsmissing
          runbook_url: 'https://{{ range query `topk(1, trireme_server_version or up{job="trireme"})` }}{{ .Labels.instance }}{{ end }}/trireme/console/runbooks/alerts#triremeresourcemetricsmissing'
