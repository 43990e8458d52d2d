# What an operator of three servers should hear of. `page` cannot wait until the morning.
groups:
  - name: trireme
    rules:
      - alert: TriremeServerDown
        expr: up{job="trireme"} == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} gives no metrics. The cluster works on; another loss stops its writes."
      - alert: TriremeServerRestarts
        expr: changes(process_start_time_seconds{job="trireme"}[1h]) > 2
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} ends again and again; the last line of its log says why."
      - alert: TriremeStoreWithoutLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} knows no leader: it reaches no majority of the servers."
      - alert: TriremeLeaderChangesOften
        expr: increase(etcd_server_leader_changes_seen_total[15m]) > 4
        labels: {severity: ticket}
        annotations:
          summary: "The store's leader changes often: look at the disks, the network and the processors."
      - alert: TriremeNobodyLeads
        # Of the controller manager or the scheduler; a takeover takes seconds.
        expr: sum by (name) (leader_election_master_status{job="trireme"}) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No server leads as {{ $labels.name }}: its work stands still. ./trireme status shows who did last."
      - alert: TriremeStoreFull
        expr: etcd_debugging_server_alarms{alarm_type="NOSPACE"} > 0
        labels: {severity: page}
        annotations:
          summary: "The quota is reached and writes are refused: delete objects, or raise quota-backend-bytes."
      - alert: TriremeStoreNearlyFull
        # Above three quarters history is given up, so what stays there are objects.
        expr: etcd_mvcc_db_total_size_in_use_in_bytes / etcd_server_quota_backend_bytes > 0.85
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Objects fill {{ $value | humanizePercentage }} of the store's quota."
      - alert: TriremeDiskNearlyFull
        expr: trireme_store_disk_free_bytes / trireme_store_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its data-dir's disk left, and ends without."
      - alert: TriremeDiskSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "One in a hundred fsyncs of {{ $labels.instance }} takes {{ $value | humanizeDuration }}; each write waits for two servers'."
      - alert: TriremeHeapNearlyFull
        expr: min_over_time(jvm_memory_heap_used_bytes{job="trireme"}[15m]) / jvm_memory_heap_max_bytes > 0.8
        labels: {severity: page}
        annotations:
          summary: "The heap of {{ $labels.instance }} is nearly full. All servers hold the same objects: raise TRIREME_HEAP_MAX on all."
      - alert: TriremeObjectMemoryNearlyFull
        expr: trireme_object_memory_bytes / trireme_object_memory_limit_bytes > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Objects take {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}; at 100% creates get 507. Delete objects, or raise TRIREME_HEAP_MAX on all servers."
      - alert: TriremeCertificateEnds
        expr: trireme_certificate_expiration_timestamp_seconds - time() < 21 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}: see Renewing certificates."
      - alert: TriremeApiErrors
        expr: sum(rate(apiserver_request_total{code=~"5.."}[5m])) / sum(rate(apiserver_request_total[5m])) > 0.05
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the API's answers are errors of the servers."
