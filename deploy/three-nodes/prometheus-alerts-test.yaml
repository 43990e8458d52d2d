# Unit tests of the alerts: promtool test rules prometheus-alerts-test.yaml
# Each alert must fire for the series named bad, and not for those named good.
rule_files: [prometheus-alerts.yaml, prometheus-node-alerts.yaml]
tests:
  # All servers die.
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="a"}', values: 1 1 0x28}
      - {series: 'up{job="trireme",instance="b"}', values: 1 1 0x28}
      - {series: 'up{job="trireme",instance="c"}', values: 1 1 0x28}
    alert_rule_test:
      - alertname: TriremeControlPlaneDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "No server can be scraped. Run trireme status on a server, and start the servers with systemctl start trireme-server. If they are running, check the token and the network of Prometheus."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontrolplanedown
              runbook_url: file:///opt/trireme/docs/runbooks/alerts.md#triremecontrolplanedown
  # Prometheus starts during the outage, and discovers no server.
  - interval: 1m
    input_series:
      - {series: 'up{job="other",instance="a"}', values: 1x30}
    alert_rule_test:
      - alertname: TriremeControlPlaneDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "No server can be scraped. Run trireme status on a server, and start the servers with systemctl start trireme-server. If they are running, check the token and the network of Prometheus."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontrolplanedown
              runbook_url: file:///opt/trireme/docs/runbooks/alerts.md#triremecontrolplanedown
  # The servers are scraped by a job of another name.
  - interval: 1m
    input_series:
      - {series: 'trireme_server_version{job="apiserver",instance="a"}', values: 4x30}
    alert_rule_test:
      - alertname: TriremeControlPlaneDown
        eval_time: 5m
        exp_alerts: []
  # One server is left, whose own metrics page for the lost quorum.
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="a"}', values: 0x30}
      - {series: 'up{job="trireme",instance="b"}', values: 0x30}
      - {series: 'up{job="trireme",instance="c"}', values: 1x30}
    alert_rule_test:
      - alertname: TriremeControlPlaneDown
        eval_time: 5m
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="bad"}', values: 0x30}
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
    alert_rule_test:
      - alertname: TriremeServerDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "bad cannot be scraped. Restore it: if another server fails, the cluster loses its quorum."
              runbook: /opt/trireme/docs/runbooks/status.md#server-down
              runbook_url: https://good/trireme/console/runbooks/status#server-down
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'process_start_time_seconds{job="trireme",instance="bad"}', values: 1 2 3 4x27}
      - {series: 'process_start_time_seconds{job="trireme",instance="good"}', values: 1 2x29}
    alert_rule_test:
      - alertname: TriremeServerRestarts
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "bad keeps restarting. Its log shows why it exited."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeserverrestarts
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeserverrestarts
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'etcd_server_has_leader{job="trireme",instance="bad"}', values: 0x30}
      - {series: 'etcd_server_has_leader{job="trireme",instance="good"}', values: 0 1x29}
    alert_rule_test:
      - alertname: TriremeStoreWithoutLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: page}
            exp_annotations:
              summary: "bad has no Raft leader because it cannot reach a quorum. Check the other servers and the network."
              runbook: /opt/trireme/docs/runbooks/status.md#no-quorum
              runbook_url: https://good/trireme/console/runbooks/status#no-quorum
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'etcd_server_leader_changes_seen_total{job="trireme",instance="bad"}', values: 0+1x30}
      - {series: 'etcd_server_leader_changes_seen_total{job="trireme",instance="good"}', values: 1 2x29}
    alert_rule_test:
      - alertname: TriremeLeaderChangesOften
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "The Raft leader changes frequently. Check disk latency, the network and CPU load."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeleaderchangesoften
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeleaderchangesoften
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'leader_election_master_status{job="trireme",name="bad",instance="a"}', values: 0x30}
      - {series: 'leader_election_master_status{job="trireme",name="bad",instance="b"}', values: 0x30}
      - {series: 'leader_election_master_status{job="trireme",name="good",instance="a"}', values: 1x30}
      - {series: 'leader_election_master_status{job="trireme",name="good",instance="b"}', values: 0x30}
    alert_rule_test:
      - alertname: TriremeNobodyLeads
        eval_time: 5m
        exp_alerts:
          - exp_labels: {name: bad, severity: page}
            exp_annotations:
              summary: "bad has no leader and is not running. trireme status shows its last leader."
              runbook: /opt/trireme/docs/runbooks/status.md#no-leader
              runbook_url: https://good/trireme/console/runbooks/status#no-leader
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'etcd_debugging_server_alarms{job="trireme",instance="bad",alarm_type="NOSPACE"}', values: 1x30}
      - {series: 'etcd_debugging_server_alarms{job="trireme",instance="good",alarm_type="NOSPACE"}', values: 0x30}
    alert_rule_test:
      - alertname: TriremeStoreFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, alarm_type: NOSPACE, severity: page}
            exp_annotations:
              summary: "The store has reached its quota and rejects writes. Delete objects or raise quota-backend-bytes."
              runbook: /opt/trireme/docs/runbooks/status.md#store-full
              runbook_url: https://good/trireme/console/runbooks/status#store-full
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="trireme",instance="bad"}', values: 90x30}
      - {series: 'etcd_server_quota_backend_bytes{job="trireme",instance="bad"}', values: 100x30}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="trireme",instance="good"}', values: 80x30}
      - {series: 'etcd_server_quota_backend_bytes{job="trireme",instance="good"}', values: 100x30}
    alert_rule_test:
      - alertname: TriremeStoreNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "Objects fill 90% of the store's quota. Delete objects or raise quota-backend-bytes."
              runbook: /opt/trireme/docs/runbooks/status.md#store-nearly-full
              runbook_url: https://good/trireme/console/runbooks/status#store-nearly-full
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_store_disk_free_bytes{job="trireme",instance="bad"}', values: 10x30}
      - {series: 'trireme_store_disk_size_bytes{job="trireme",instance="bad"}', values: 100x30}
      - {series: 'trireme_store_disk_free_bytes{job="trireme",instance="good"}', values: 20x30}
      - {series: 'trireme_store_disk_size_bytes{job="trireme",instance="good"}', values: 100x30}
    alert_rule_test:
      - alertname: TriremeDiskNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: page}
            exp_annotations:
              summary: "bad has 10% free on its data-dir's disk. Free up space: the server exits when the disk is full."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremedisknearlyfull
              runbook_url: https://good/trireme/console/runbooks/alerts#triremedisknearlyfull
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="trireme",instance="bad",le="0.1"}', values: 0x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="trireme",instance="bad",le="1"}', values: 0x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="trireme",instance="bad",le="+Inf"}', values: 0+10x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="trireme",instance="good",le="0.1"}', values: 0+10x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="trireme",instance="good",le="1"}', values: 0+10x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="trireme",instance="good",le="+Inf"}', values: 0+10x30}
    alert_rule_test:
      - alertname: TriremeDiskSlow
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: bad, severity: ticket}
            exp_annotations:
              summary: "The p99 fsync latency of bad is 1s. Check its disk: every write waits for an fsync on two servers."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremediskslow
              runbook_url: https://good/trireme/console/runbooks/alerts#triremediskslow
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'jvm_memory_heap_used_bytes{job="trireme",instance="bad"}', values: 90x30}
      - {series: 'jvm_memory_heap_max_bytes{job="trireme",instance="bad"}', values: 100x30}
      - {series: 'jvm_memory_heap_used_bytes{job="trireme",instance="good"}', values: 90x15 40 90x13}
      - {series: 'jvm_memory_heap_max_bytes{job="trireme",instance="good"}', values: 100x30}
    alert_rule_test:
      - alertname: TriremeHeapNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: page}
            exp_annotations:
              summary: "The heap of bad is nearly full. All servers hold the same objects: raise TRIREME_HEAP_MAX on all."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeheapnearlyfull
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeheapnearlyfull
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_object_memory_bytes{job="trireme",instance="bad"}', values: 90x30}
      - {series: 'trireme_object_memory_limit_bytes{job="trireme",instance="bad"}', values: 100x30}
      - {series: 'trireme_object_memory_bytes{job="trireme",instance="good"}', values: 70x30}
      - {series: 'trireme_object_memory_limit_bytes{job="trireme",instance="good"}', values: 100x30}
    alert_rule_test:
      - alertname: TriremeObjectMemoryNearlyFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "Objects take 90% of their memory on bad; at 100% creates get 507. Delete objects, or raise TRIREME_HEAP_MAX on all servers."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeobjectmemorynearlyfull
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeobjectmemorynearlyfull
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_certificate_expiration_timestamp_seconds{job="trireme",instance="bad",file="ca.crt"}', values: 90x30}
      - {series: 'trireme_certificate_expiration_timestamp_seconds{job="trireme",instance="good",file="ca.crt"}', values: 9000000x30}
    alert_rule_test:
      - alertname: TriremeCertificateEnds
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, file: ca.crt, severity: ticket}
            exp_annotations:
              summary: "ca.crt of bad expires in 30s."
              runbook: /opt/trireme/docs/runbooks/status.md#certificate-expiring
              runbook_url: https://good/trireme/console/runbooks/status#certificate-expiring
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_backup_last_success_timestamp_seconds{job="trireme",instance="bad"}', values: 0x60}
      - {series: 'trireme_backup_interval_seconds{job="trireme",instance="bad"}', values: 60x60}
      - {series: 'trireme_backup_last_success_timestamp_seconds{job="trireme",instance="good"}', values: 0x60}
      - {series: 'trireme_backup_interval_seconds{job="trireme",instance="good"}', values: 0x60}
    alert_rule_test:
      - alertname: TriremeBackupMissing
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "bad has no recent backup. Its log says why: look for \"backup failed\"."
              runbook: /opt/trireme/docs/runbooks/status.md#backup-failed
              runbook_url: https://good/trireme/console/runbooks/status#backup-failed
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_archive_offsite_enabled{job="bad",instance="a"}', values: 1x30}
      - {series: 'trireme_archive_offsite_timestamp_seconds{job="bad",instance="a"}', values: 60x30}
      - {series: 'trireme_archive_offsite_enabled{job="fast-clock",instance="a"}', values: 1x30}
      - {series: 'trireme_archive_offsite_timestamp_seconds{job="fast-clock",instance="a"}', values: 7200x30}
      - {series: 'trireme_archive_offsite_enabled{job="good",instance="uploader"}', values: 1x30}
      - {series: 'trireme_archive_offsite_timestamp_seconds{job="good",instance="uploader"}', values: 0+60x30}
      - {series: 'trireme_archive_offsite_enabled{job="good",instance="other"}', values: 1x30}
      - {series: 'trireme_archive_offsite_timestamp_seconds{job="good",instance="other"}', values: 0x30}
      - {series: 'trireme_archive_offsite_enabled{job="off",instance="a"}', values: 0x30}
      - {series: 'trireme_archive_offsite_timestamp_seconds{job="off",instance="a"}', values: 0x30}
      - {series: 'trireme_archive_failing{job="trireme",instance="bad"}', values: 0x30}
      - {series: 'trireme_archive_rehearsal_failed{job="trireme",instance="bad"}', values: 1x30}
      - {series: 'trireme_archive_failing{job="trireme",instance="good"}', values: 0x30}
      - {series: 'trireme_archive_rehearsal_failed{job="trireme",instance="good"}', values: 0x30}
    alert_rule_test:
      - alertname: TriremeOffSiteBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: bad, severity: ticket}
            exp_annotations:
              summary: "Recent changes are not off site. `trireme status` says why."
              runbook: /opt/trireme/docs/runbooks/status.md#off-site-behind
              runbook_url: https://good/trireme/console/runbooks/status#off-site-behind
          - exp_labels: {job: fast-clock, severity: ticket}
            exp_annotations:
              summary: "Recent changes are not off site. `trireme status` says why."
              runbook: /opt/trireme/docs/runbooks/status.md#off-site-behind
              runbook_url: https://good/trireme/console/runbooks/status#off-site-behind
      - alertname: TriremeArchiveFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, severity: ticket}
            exp_annotations:
              summary: "The archive of bad is paused or failed its rehearsal. `trireme backup status` says why."
              runbook: /opt/trireme/docs/runbooks/status.md#archive-failing
              runbook_url: https://good/trireme/console/runbooks/status#archive-failing
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x100}
      - {series: 'trireme_volume_problem{job="bad",id="volume-lost"}', values: 1x100}
      - {series: 'trireme_volume_problem{job="good",id="volume-lost"}', values: 0x100}
      - {series: 'trireme_volume_problem{job="bad",id="volume-without-copy"}', values: 1x100}
      - {series: 'trireme_volume_problem{job="good",id="volume-without-copy"}', values: 0x100}
      - {series: 'trireme_volume_problem{job="bad",id="volume-copy-late"}', values: 1x100}
      - {series: 'trireme_volume_problem{job="good",id="volume-copy-late"}', values: 0x100}
      - {series: 'trireme_volume_problem{job="bad",id="volume-copy-damaged"}', values: 1x100}
      - {series: 'trireme_volume_problem{job="good",id="volume-copy-damaged"}', values: 0x100}
      - {series: 'trireme_volume_problem{job="bad",id="volume-over-size"}', values: 1x100}
      - {series: 'trireme_volume_problem{job="good",id="volume-over-size"}', values: 0x100}
    alert_rule_test:
      - alertname: TriremeVolumeLost
        eval_time: 95m
        exp_alerts:
          - exp_labels: {job: bad, severity: ticket}
            exp_annotations:
              summary: "The node of a local volume is down, or lacks its data. `trireme status` names it."
              runbook: /opt/trireme/docs/runbooks/status.md#volume-lost
              runbook_url: https://good/trireme/console/runbooks/status#volume-lost
      - alertname: TriremeVolumeWithoutCopy
        eval_time: 95m
        exp_alerts:
          - exp_labels: {job: bad, severity: ticket}
            exp_annotations:
              summary: "A local volume has no copy. `trireme status` names it."
              runbook: /opt/trireme/docs/runbooks/status.md#volume-without-copy
              runbook_url: https://good/trireme/console/runbooks/status#volume-without-copy
      - alertname: TriremeVolumeCopyLate
        eval_time: 95m
        exp_alerts:
          - exp_labels: {job: bad, severity: ticket}
            exp_annotations:
              summary: "The copy of a local volume is late. `trireme status` names it."
              runbook: /opt/trireme/docs/runbooks/status.md#volume-copy-late
              runbook_url: https://good/trireme/console/runbooks/status#volume-copy-late
      - alertname: TriremeVolumeCopyDamaged
        eval_time: 95m
        exp_alerts:
          - exp_labels: {job: bad, severity: ticket}
            exp_annotations:
              summary: "The copies of a local volume have failed their check. `trireme status` names it."
              runbook: /opt/trireme/docs/runbooks/status.md#volume-copy-damaged
              runbook_url: https://good/trireme/console/runbooks/status#volume-copy-damaged
      - alertname: TriremeVolumeOverSize
        eval_time: 95m
        exp_alerts:
          - exp_labels: {job: bad, severity: ticket}
            exp_annotations:
              summary: "A local volume holds more than its size. `trireme status` names it."
              runbook: /opt/trireme/docs/runbooks/status.md#volume-over-size
              runbook_url: https://good/trireme/console/runbooks/status#volume-over-size
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'apiserver_request_total{code="500"}', values: 0+10x30}
      - {series: 'apiserver_request_total{code="200"}', values: 0+90x30}
    alert_rule_test:
      - alertname: TriremeApiErrors
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "10% of API requests fail with a 5xx status. Check trireme status and the servers' logs."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeapierrors
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeapierrors
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'metrics_server_kubelet_request_total{job="trireme",instance="bad",success="false"}', values: 0+6x30}
      - {series: 'metrics_server_kubelet_request_total{job="trireme",instance="good",success="false"}', values: 0 6x29}
    alert_rule_test:
      - alertname: TriremeResourceMetricsMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: trireme, instance: bad, success: "false", severity: ticket}
            exp_annotations:
              summary: "bad cannot scrape a kubelet, so autoscalers lack the usage of its pods. Its log names the node: look for \"cannot scrape\"."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeresourcemetricsmissing
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeresourcemetricsmissing
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'up{job="kubelet",node="bad",metrics_path="/metrics"}', values: 0x30}
      - {series: 'up{job="kubelet",node="good",metrics_path="/metrics"}', values: 1x30}
    alert_rule_test:
      - alertname: TriremeAgentDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: kubelet, node: bad, metrics_path: /metrics, severity: ticket}
            exp_annotations:
              summary: "The agent of bad cannot be scraped. Check the machine, its service trireme-agent and its port 10250."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeagentdown
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeagentdown
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'container_memory_working_set_bytes{job="kubelet",node="bad",id="/"}', values: 95x30}
      - {series: 'machine_memory_bytes{job="kubelet",node="bad"}', values: 100x30}
      - {series: 'container_memory_working_set_bytes{job="kubelet",node="good",id="/"}', values: 50x30}
      - {series: 'machine_memory_bytes{job="kubelet",node="good"}', values: 100x30}
    alert_rule_test:
      - alertname: TriremeNodeMemoryNearlyFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: {node: bad, severity: ticket}
            exp_annotations:
              summary: "bad uses 95% of its memory and may evict pods. Set memory requests, or add a node."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremenodememorynearlyfull
              runbook_url: https://good/trireme/console/runbooks/alerts#triremenodememorynearlyfull
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'container_fs_usage_bytes{job="kubelet",node="bad",id="/"}', values: 90x30}
      - {series: 'container_fs_limit_bytes{job="kubelet",node="bad",id="/"}', values: 100x30}
      - {series: 'container_fs_usage_bytes{job="kubelet",node="good",id="/"}', values: 50x30}
      - {series: 'container_fs_limit_bytes{job="kubelet",node="good",id="/"}', values: 100x30}
    alert_rule_test:
      - alertname: TriremeNodeDiskNearlyFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: kubelet, node: bad, id: /, severity: ticket}
            exp_annotations:
              summary: "The kubelet's disk on bad is 90% full. Free up space before pods are evicted."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremenodedisknearlyfull
              runbook_url: https://good/trireme/console/runbooks/alerts#triremenodedisknearlyfull
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'kubeproxy_sync_proxy_rules_nftables_sync_failures_total{job="kubelet",node="bad",ip_family="IPv4"}', values: 0+1x30}
      - {series: 'kubeproxy_sync_proxy_rules_nftables_sync_failures_total{job="kubelet",node="bad",ip_family="IPv6"}', values: 0+1x30}
      - {series: 'kubeproxy_sync_proxy_rules_nftables_sync_failures_total{job="kubelet",node="good"}', values: 0 1x29}
    alert_rule_test:
      - alertname: TriremeServiceProxyFails
        eval_time: 15m
        exp_alerts:
          - exp_labels: {node: bad, severity: page}
            exp_annotations:
              summary: "bad cannot program its Services, so their traffic goes to old endpoints. The agent's log has nft's error."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremeserviceproxyfails
              runbook_url: https://good/trireme/console/runbooks/alerts#triremeserviceproxyfails
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'container_memory_working_set_bytes{namespace="shop",pod="web",container="bad"}', values: 99x30}
      - {series: 'container_spec_memory_limit_bytes{namespace="shop",pod="web",container="bad"}', values: 100x30}
      - {series: 'container_memory_working_set_bytes{namespace="shop",pod="web",container="good"}', values: 99x30}
      - {series: 'container_spec_memory_limit_bytes{namespace="shop",pod="web",container="good"}', values: 0x30}
    alert_rule_test:
      - alertname: TriremeContainerNearMemoryLimit
        eval_time: 20m
        exp_alerts:
          - exp_labels: {namespace: shop, pod: web, container: bad, severity: ticket}
            exp_annotations:
              summary: "bad of shop/web uses 99% of its memory limit, at which it is killed."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontainernearmemorylimit
              runbook_url: https://good/trireme/console/runbooks/alerts#triremecontainernearmemorylimit
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'container_cpu_cfs_throttled_periods_total{namespace="shop",pod="web",container="bad"}', values: 0+450x30}
      - {series: 'container_cpu_cfs_periods_total{namespace="shop",pod="web",container="bad"}', values: 0+600x30}
      - {series: 'container_cpu_cfs_throttled_periods_total{namespace="shop",pod="web",container="good"}', values: 0+60x30}
      - {series: 'container_cpu_cfs_periods_total{namespace="shop",pod="web",container="good"}', values: 0+600x30}
    alert_rule_test:
      - alertname: TriremeContainerThrottled
        eval_time: 20m
        exp_alerts:
          - exp_labels: {namespace: shop, pod: web, container: bad, severity: ticket}
            exp_annotations:
              summary: "bad of shop/web hits its CPU limit in 75% of all periods."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremecontainerthrottled
              runbook_url: https://good/trireme/console/runbooks/alerts#triremecontainerthrottled
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_server_unhealthy{instance="a",member="bad",cause="disk"}', values: 1x30}
      - {series: 'trireme_server_unhealthy{instance="b",member="bad",cause="disk"}', values: 1x30}
      - {series: 'trireme_server_unhealthy{instance="a",member="good",cause="disk"}', values: 1 0x29}
    alert_rule_test:
      - alertname: TriremeServerUnhealthy
        eval_time: 5m
        exp_alerts:
          - exp_labels: {member: bad, cause: disk, severity: ticket}
            exp_annotations:
              summary: "bad is unhealthy (disk). trireme status shows the details."
              runbook: /opt/trireme/docs/runbooks/status.md#server-unhealthy
              runbook_url: https://good/trireme/console/runbooks/status#server-unhealthy
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_component_stalled{instance="bad",name="scheduler"}', values: 1x30}
      - {series: 'trireme_component_stalled{instance="good",name="scheduler"}', values: 1 0x29}
    alert_rule_test:
      - alertname: TriremeComponentStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: bad, name: scheduler, severity: page}
            exp_annotations:
              summary: "The scheduler on bad holds its Lease and gets no work done. trireme status shows the cause."
              runbook: /opt/trireme/docs/runbooks/status.md#leader-stalled
              runbook_url: https://good/trireme/console/runbooks/status#leader-stalled
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'trireme_store_last_repair_timestamp_seconds{instance="bad"}', values: 60x30}
      - {series: 'trireme_store_last_repair_timestamp_seconds{instance="good"}', values: 0x30}
    alert_rule_test:
      - alertname: TriremeServerRepaired
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: bad, severity: ticket}
            exp_annotations:
              summary: "bad replaced its damaged or lost data. Check its log and disk."
              runbook: /opt/trireme/docs/runbooks/status.md#self-repair
              runbook_url: https://good/trireme/console/runbooks/status#self-repair
  # The third server is scraped at first, and then leaves the Service.
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x30}
      - {series: 'up{job="trireme",instance="other"}', values: 0x30}
      - {series: 'up{job="trireme",instance="bad"}', values: 1x10 stale}
      - {series: 'trireme_server_unhealthy{member="good",cause="disk"}', values: 0x30}
      - {series: 'trireme_server_unhealthy{member="good",cause="cpu"}', values: 0x30}
      - {series: 'trireme_server_unhealthy{member="other",cause="disk"}', values: 0x30}
      - {series: 'trireme_server_unhealthy{member="bad",cause="disk"}', values: 0x30}
    alert_rule_test:
      - alertname: TriremeServerMissing
        eval_time: 9m
        exp_alerts: []
      - alertname: TriremeServerMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: "The Service kubernetes lacks 1 of the servers. trireme status shows which are down."
              runbook: /opt/trireme/docs/runbooks/status.md#server-down
              runbook_url: https://good/trireme/console/runbooks/status#server-down
  - interval: 1m
    input_series:
      - {series: 'up{job="trireme",instance="good"}', values: 1x60}
      - {series: 'kubelet_certificate_manager_client_ttl_seconds{node="bad"}', values: 9000000x30}
      - {series: 'kubelet_certificate_manager_server_ttl_seconds{node="bad"}', values: 86400x30}
      - {series: 'kubelet_certificate_manager_client_ttl_seconds{node="good"}', values: 9000000x30}
    alert_rule_test:
      - alertname: TriremeNodeCertificateExpires
        eval_time: 5m
        exp_alerts:
          - exp_labels: {node: bad, severity: ticket}
            exp_annotations:
              summary: "A certificate of bad expires in 1d 0h 0m 0s. The agent's log says why it is not renewed."
              runbook: /opt/trireme/docs/runbooks/alerts.md#triremenodecertificateexpires
              runbook_url: https://good/trireme/console/runbooks/alerts#triremenodecertificateexpires
