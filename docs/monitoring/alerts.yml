# Alert rules for Prometheus. ../operations.md explains each of them under "Alerts".
# Test them with: promtool test rules alerts-test.yml
groups:
  - name: submarine-cluster
    rules:
      - alert: SubmarineClusterNoLeader
        expr: max by (cluster) (submarine_cluster_leader_known) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No process of cluster {{ $labels.cluster }} knows a leader: nothing can be written"
      - alert: SubmarineClusterServerUnreachable
        expr: >
          max by (cluster) (submarine_cluster_peers)
          - max by (cluster) (submarine_cluster_peers_reachable and submarine_cluster_leading == 1) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The leader of cluster {{ $labels.cluster }} cannot reach {{ $value }} of its servers"
      - alert: SubmarineClusterProcessCutOff
        expr: submarine_cluster_status{status="AVAILABLE"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} is not available to {{ $labels.instance }}"
      - alert: SubmarineClusterLeaderChangesOften
        expr: >
          max by (cluster) (max_over_time(submarine_cluster_term[15m]))
          - min by (cluster) (min_over_time(submarine_cluster_term[15m]) > 0) > 4
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} had {{ $value }} elections in 15 minutes"
      - alert: SubmarineClusterServerFailed
        expr: submarine_cluster_server_failed == 1 or increase(submarine_cluster_server_restarts_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.instance }} of cluster {{ $labels.cluster }} has failed"
      - alert: SubmarineClusterReplicaBehind
        expr: >
          max by (cluster) (submarine_cluster_index_committed)
          - on (cluster) group_right () submarine_cluster_index_applied > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.instance }} of cluster {{ $labels.cluster }} is {{ $value }} log entries behind"
      - alert: SubmarineClusterDiskNearlyFull
        expr: submarine_cluster_disk_free_bytes < 1e9 and submarine_cluster_disk_free_bytes >= 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of server {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
      - alert: SubmarineClusterStateDiffers
        # The second part is for a process that found it before its first scrape.
        expr: >
          sum by (cluster, instance) (
          increase(submarine_cluster_state_comparisons_total{outcome="DIFFERENT"}[1h]) > 0
          or (submarine_cluster_state_comparisons_total{outcome="DIFFERENT"} > 0
          unless submarine_cluster_state_comparisons_total{outcome="DIFFERENT"} offset 1h))
        labels: {severity: critical}
        annotations:
          summary: "The data of server {{ $labels.instance }} differs from that of another server"
      - alert: SubmarineClusterDiskSlow
        expr: >
          histogram_quantile(0.99, sum by (cluster, instance, le)
          (rate(submarine_cluster_log_fsync_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.instance }} needs {{ $value | humanizeDuration }} to write and fsync its log"
      - alert: SubmarineClusterWritesSlow
        expr: >
          histogram_quantile(0.99, sum by (cluster, le)
          (rate(submarine_cluster_proposals_seconds_bucket{outcome="APPLIED"}[5m]))) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "1 % of the writes of cluster {{ $labels.cluster }} take {{ $value | humanizeDuration }} or longer"
      - alert: SubmarineClusterWritesRefused
        expr: >
          sum by (cluster)
          (rate(submarine_cluster_proposals_seconds_count{outcome=~"REFUSED|UNKNOWN"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} rejects {{ $value | humanize }} writes per second"
      - alert: SubmarineClusterStoreNearlyFull
        expr: max by (cluster) (submarine_cluster_store_size_bytes / submarine_cluster_store_limit_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The store of cluster {{ $labels.cluster }} is {{ $value | humanizePercentage }} full"
      - alert: SubmarineClusterLeasesNearlyFull
        expr: max by (cluster) (submarine_cluster_leases / submarine_cluster_leases_limit) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has {{ $value | humanizePercentage }} of the leases it may have"
      - alert: SubmarineClusterFeedReaderBehind
        expr: submarine_cluster_feed_lag > 50000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A watch or listener at {{ $labels.instance }} is {{ $value }} revisions behind"
      - alert: SubmarineClusterSubmissionsStuck
        expr: submarine_cluster_retry_age_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A submission of {{ $labels.instance }} has waited for {{ $value | humanizeDuration }}"
      - alert: SubmarineClusterSubmissionsRejected
        expr: increase(submarine_cluster_retry_rejected_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The retry queue of {{ $labels.instance }} was full: {{ $value | humanize }} submissions rejected"
      - alert: SubmarineClusterMembersSilent
        expr: sum by (cluster) (increase(submarine_cluster_leases_expired_total[5m])) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} leases of cluster {{ $labels.cluster }} ended because they were not renewed"
      - alert: SubmarineClusterConnectionsRefused
        expr: increase(submarine_cluster_connections_refused_total{reason!="silent"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The cluster port of {{ $labels.instance }} rejected {{ $value | humanize }} connections: {{ $labels.reason }}"
      - alert: SubmarineClusterPeerNotFollowing
        expr: submarine_cluster_replication_lag > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.peer }} of cluster {{ $labels.cluster }} has not acknowledged {{ $value }} log entries"
      - alert: SubmarineClusterListenerBehind
        expr: submarine_cluster_listener_lag > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Listener {{ $labels.listener }} at {{ $labels.instance }} is {{ $value }} revisions behind"
      - alert: SubmarineClusterEventsFailed
        expr: sum by (cluster, listener) (increase(submarine_cluster_listener_dead_letters_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Listener {{ $labels.listener }} skipped {{ $value | humanize }} events of cluster {{ $labels.cluster }} after errors"
      - alert: SubmarineClusterListenerMissedEvents
        expr: sum by (cluster, listener) (increase(submarine_cluster_listener_gaps_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Listener {{ $labels.listener }} of cluster {{ $labels.cluster }} missed changes that are no longer kept"
      - alert: SubmarineClusterElectionWithoutOneLeader
        expr: sum by (cluster, election) (submarine_cluster_election_leading) != 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Election {{ $labels.election }} of cluster {{ $labels.cluster }} has {{ $value }} leaders"
      - alert: SubmarineClusterJobMissed
        # An instance often finds a missed time at its start, before Prometheus has seen the counter at 0.
        expr: >-
          increase(submarine_cluster_jobs_missed_total[15m]) > 0
          or (submarine_cluster_jobs_missed_total > 0 unless submarine_cluster_jobs_missed_total offset 15m)
        labels: {severity: warning}
        annotations:
          summary: "Job {{ $labels.name }} of cluster {{ $labels.cluster }} has missed a run: {{ $labels.cause }}"
