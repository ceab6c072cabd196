# Unit tests that verify when each rule in alerts.yml fires and when it does not.
# To run the tests, use: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: NoLeader fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="a"}', values: '0x20'}
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="b"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: SubmarineClusterNoLeader
        exp_alerts:
          - exp_labels: {cluster: c, severity: critical}
            exp_annotations: {summary: "Cluster c has no Raft leader or cannot use its database, so all writes fail"}
  - name: NoLeader does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="a"}', values: '0x20'}
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="b"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: SubmarineClusterNoLeader
        exp_alerts: []
  - name: NoLeader fires while the database is down, but not while only clients are running
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="a"}', values: '0x20'}
      - {series: 'submarine_cluster_database_available{cluster="c",instance="a"}', values: '1x5 0x15'}
    alert_rule_test:
      - eval_time: 4m
        alertname: SubmarineClusterNoLeader
        exp_alerts: []
      - eval_time: 8m
        alertname: SubmarineClusterNoLeader
        exp_alerts:
          - exp_labels: {cluster: c, severity: critical}
            exp_annotations: {summary: "Cluster c has no Raft leader or cannot use its database, so all writes fail"}
  - name: No alert is pending in database mode with one, two or three instances
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leader_known{cluster="c1",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_leading{cluster="c1",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_servers{cluster="c1",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c1",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_term{cluster="c1",instance="a"}', values: '0x30'}
      - {series: 'submarine_cluster_leader_known{cluster="c2",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_leading{cluster="c2",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_servers{cluster="c2",instance="a"}', values: '2x30'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c2",instance="a"}', values: '2x30'}
      - {series: 'submarine_cluster_term{cluster="c2",instance="a"}', values: '0x30'}
      - {series: 'submarine_cluster_leading{cluster="c2",instance="b"}', values: '0x30'}
      - {series: 'submarine_cluster_servers{cluster="c2",instance="b"}', values: '2x30'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c2",instance="b"}', values: '0x30'}
      - {series: 'submarine_cluster_leader_known{cluster="c3",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_leading{cluster="c3",instance="a"}', values: '1x30'}
      - {series: 'submarine_cluster_servers{cluster="c3",instance="a"}', values: '3x30'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c3",instance="a"}', values: '3x30'}
      - {series: 'submarine_cluster_term{cluster="c3",instance="a"}', values: '0x30'}
      - {series: 'submarine_cluster_leader_known{cluster="c3",instance="b"}', values: '1x30'}
      - {series: 'submarine_cluster_leading{cluster="c3",instance="b"}', values: '0x30'}
      - {series: 'submarine_cluster_servers{cluster="c3",instance="b"}', values: '3x30'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c3",instance="b"}', values: '0x30'}
      - {series: 'submarine_cluster_term{cluster="c3",instance="b"}', values: '0x30'}
      - {series: 'submarine_cluster_leader_known{cluster="c3",instance="c"}', values: '1x30'}
      - {series: 'submarine_cluster_leading{cluster="c3",instance="c"}', values: '0x30'}
      - {series: 'submarine_cluster_servers{cluster="c3",instance="c"}', values: '3x30'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c3",instance="c"}', values: '0x30'}
      - {series: 'submarine_cluster_term{cluster="c3",instance="c"}', values: '0x30'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}
  - name: CompactionBehind fires only if no instance has seen a compaction
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_database_compaction_delay_seconds{cluster="c",instance="a"}', values: '0+60x30'}
      - {series: 'submarine_cluster_database_compaction_delay_seconds{cluster="c",instance="loading"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'submarine_cluster_database_compaction_delay_seconds{cluster="busy",instance="a"}', values: '50x30'}
      - {series: 'submarine_cluster_database_compaction_delay_seconds{cluster="busy",instance="b"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterCompactionBehind
        exp_alerts: []
      - eval_time: 20m
        alertname: SubmarineClusterCompactionBehind
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "Compaction of cluster c is overdue by 20m 0s, so its log keeps growing"}
  - name: ServerUnreachable fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_servers{cluster="c",instance="a"}', values: '3x20'}
      - {series: 'submarine_cluster_servers{cluster="c",instance="b"}', values: '3x20'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c",instance="a"}', values: '2x20'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c",instance="b"}', values: '0x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="a"}', values: '1x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="b"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterServerUnreachable
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "The leader of cluster c cannot reach 1 of the servers"}
  - name: ServerUnreachable does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_servers{cluster="c",instance="a"}', values: '3x20'}
      - {series: 'submarine_cluster_servers{cluster="c",instance="b"}', values: '3x20'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c",instance="a"}', values: '3x20'}
      - {series: 'submarine_cluster_servers_reachable{cluster="c",instance="b"}', values: '0x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="a"}', values: '1x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="b"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterServerUnreachable
        exp_alerts: []
  - name: UnavailableToInstance fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_status{cluster="c",instance="a",status="AVAILABLE"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterUnavailableToInstance
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning, status: AVAILABLE}
            exp_annotations: {summary: "Cluster c is not fully available to instance a"}
  - name: UnavailableToInstance does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_status{cluster="c",instance="a",status="AVAILABLE"}', values: '0 1x20'}
      - {series: 'submarine_cluster_status{cluster="c",instance="a",status="READ_ONLY"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterUnavailableToInstance
        exp_alerts: []
  - name: LeaderChangesOften fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_term{cluster="c",instance="a"}', values: '1+1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterLeaderChangesOften
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "Cluster c held 15 Raft elections in the last 15 minutes"}
  - name: LeaderChangesOften does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_term{cluster="c",instance="a"}', values: '0 0 7x20'}
      - {series: 'submarine_cluster_term{cluster="c",instance="b"}', values: '0 7x20'}
      - {series: 'submarine_cluster_term{cluster="restored",instance="a"}', values: '9x5 1x15'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterLeaderChangesOften
        exp_alerts: []
  - name: DataLoss fires for a new counter and for an instance that has exited, and then resolves
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_server_data_losses_total{cluster="c",instance="a"}', values: '0 0 1 stale'}
      - {series: 'submarine_cluster_server_data_losses_total{cluster="c",instance="b"}', values: '_x5 1x90'}
      - {series: 'submarine_cluster_server_data_losses_total{cluster="c",instance="c"}', values: '0x95'}
    alert_rule_test:
      - eval_time: 20m
        alertname: SubmarineClusterDataLoss
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: critical}
            exp_annotations: {summary: "Instance a of cluster c has reported that data was lost or is about to be lost"}
          - exp_labels: {cluster: c, instance: b, severity: critical}
            exp_annotations: {summary: "Instance b of cluster c has reported that data was lost or is about to be lost"}
      - eval_time: 80m
        alertname: SubmarineClusterDataLoss
        exp_alerts: []
  - name: ServerFailed fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_server_failed{cluster="c",instance="a"}', values: '0 1x20'}
      - {series: 'submarine_cluster_server_failed{cluster="c",instance="b"}', values: '0x20'}
      - {series: 'submarine_cluster_server_restarts_total{cluster="c",instance="b"}', values: '0 0 1x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterServerFailed
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "Server a of cluster c has failed or was recently restarted after a failure"}
          - exp_labels: {cluster: c, instance: b, severity: warning}
            exp_annotations: {summary: "Server b of cluster c has failed or was recently restarted after a failure"}
  - name: ServerFailed does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_server_failed{cluster="c",instance="a"}', values: '1 0x20'}
      - {series: 'submarine_cluster_server_restarts_total{cluster="c",instance="a"}', values: '0 1x20'}
    alert_rule_test:
      - eval_time: 20m
        alertname: SubmarineClusterServerFailed
        exp_alerts: []
  - name: ReplicaBehind fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_index_committed{cluster="c",instance="a"}', values: '50000x20'}
      - {series: 'submarine_cluster_index_applied{cluster="c",instance="a"}', values: '50000x20'}
      - {series: 'submarine_cluster_index_applied{cluster="c",instance="b"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterReplicaBehind
        exp_alerts:
          - exp_labels: {cluster: c, instance: b, severity: warning}
            exp_annotations: {summary: "Server b of cluster c is 49999 log entries behind"}
  - name: ReplicaBehind does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_index_committed{cluster="c",instance="a"}', values: '50000x20'}
      - {series: 'submarine_cluster_index_applied{cluster="c",instance="a"}', values: '50000x20'}
      - {series: 'submarine_cluster_index_applied{cluster="c",instance="b"}', values: '49000x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterReplicaBehind
        exp_alerts: []
  - name: DiskNearlyFull fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_disk_free_bytes{cluster="c",instance="a"}', values: '500000000x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterDiskNearlyFull
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: critical}
            exp_annotations: {summary: "Server a has only 476.8MiB of free disk space"}
  - name: DiskNearlyFull does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_disk_free_bytes{cluster="c",instance="a"}', values: '-1x20'}
      - {series: 'submarine_cluster_disk_free_bytes{cluster="c",instance="b"}', values: '2000000000x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterDiskNearlyFull
        exp_alerts: []
  - name: StateDiffers fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_state_comparisons_total{cluster="c",instance="a",outcome="DIFFERENT"}', values: '0x70 1x20'}
      - {series: 'submarine_cluster_state_comparisons_total{cluster="c",instance="b",outcome="DIFFERENT"}', values: '_x70 1x20'}
    alert_rule_test:
      - eval_time: 75m
        alertname: SubmarineClusterStateDiffers
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: critical}
            exp_annotations: {summary: "Server a and another server hold different data at the same log index"}
          - exp_labels: {cluster: c, instance: b, severity: critical}
            exp_annotations: {summary: "Server b and another server hold different data at the same log index"}
  - name: StateDiffers does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_state_comparisons_total{cluster="c",instance="a",outcome="EQUAL"}', values: '0+7x90'}
      - {series: 'submarine_cluster_state_comparisons_total{cluster="c",instance="a",outcome="DIFFERENT"}', values: '0x90'}
      - {series: 'submarine_cluster_state_comparisons_total{cluster="c",instance="b",outcome="DIFFERENT"}', values: '0 1x90'}
    alert_rule_test:
      - eval_time: 75m
        alertname: SubmarineClusterStateDiffers
        exp_alerts: []
  - name: DiskSlow fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_log_fsync_seconds_bucket{cluster="c",instance="a",le="0.1"}', values: '0+0x30'}
      - {series: 'submarine_cluster_log_fsync_seconds_bucket{cluster="c",instance="a",le="2"}', values: '0+60x30'}
      - {series: 'submarine_cluster_log_fsync_seconds_bucket{cluster="c",instance="a",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterDiskSlow
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "On server a, the 99th percentile of the time to write and fsync the Raft log is 1.981s"}
  - name: DiskSlow does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_log_fsync_seconds_bucket{cluster="c",instance="a",le="0.1"}', values: '0+60x30'}
      - {series: 'submarine_cluster_log_fsync_seconds_bucket{cluster="c",instance="a",le="2"}', values: '0+60x30'}
      - {series: 'submarine_cluster_log_fsync_seconds_bucket{cluster="c",instance="a",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterDiskSlow
        exp_alerts: []
  - name: WritesSlow fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_proposals_seconds_bucket{cluster="c",instance="a",outcome="APPLIED",le="0.1"}', values: '0+0x30'}
      - {series: 'submarine_cluster_proposals_seconds_bucket{cluster="c",instance="a",outcome="APPLIED",le="2"}', values: '0+60x30'}
      - {series: 'submarine_cluster_proposals_seconds_bucket{cluster="c",instance="a",outcome="APPLIED",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterWritesSlow
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "The 99th percentile of the write latency in cluster c is 1.981s"}
  - name: WritesSlow does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_proposals_seconds_bucket{cluster="c",instance="a",outcome="APPLIED",le="0.1"}', values: '0+60x30'}
      - {series: 'submarine_cluster_proposals_seconds_bucket{cluster="c",instance="a",outcome="APPLIED",le="2"}', values: '0+60x30'}
      - {series: 'submarine_cluster_proposals_seconds_bucket{cluster="c",instance="a",outcome="APPLIED",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterWritesSlow
        exp_alerts: []
  - name: WritesRefused fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_proposals_seconds_count{cluster="c",instance="a",outcome="REFUSED"}', values: '0+100x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterWritesRefused
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "In cluster c, 1.667 writes per second are refused or have an unknown outcome"}
  - name: WritesRefused does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_proposals_seconds_count{cluster="c",instance="a",outcome="REJECTED"}', values: '0+100x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterWritesRefused
        exp_alerts: []
  - name: StoreNearlyFull fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_store_size_bytes{cluster="c",instance="a"}', values: '90x20'}
      - {series: 'submarine_cluster_store_limit_bytes{cluster="c",instance="a"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterStoreNearlyFull
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "The key-value store of cluster c is 90% full"}
  - name: StoreNearlyFull does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_store_size_bytes{cluster="c",instance="a"}', values: '70x20'}
      - {series: 'submarine_cluster_store_limit_bytes{cluster="c",instance="a"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterStoreNearlyFull
        exp_alerts: []
  - name: LeasesNearlyFull fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leases{cluster="c",instance="a"}', values: '90x20'}
      - {series: 'submarine_cluster_leases_limit{cluster="c",instance="a"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterLeasesNearlyFull
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "Cluster c is using 90% of its maximum number of leases"}
  - name: LeasesNearlyFull does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leases{cluster="c",instance="a"}', values: '70x20'}
      - {series: 'submarine_cluster_leases_limit{cluster="c",instance="a"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterLeasesNearlyFull
        exp_alerts: []
  - name: FeedReaderBehind fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_feed_lag{cluster="c",instance="a"}', values: '60000x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterFeedReaderBehind
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "A watch or listener that reads from server a is 60000 changes behind"}
  - name: FeedReaderBehind does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_feed_lag{cluster="c",instance="a"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterFeedReaderBehind
        exp_alerts: []
  - name: SubmissionsStuck fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_retry_age_seconds{cluster="c",instance="a"}', values: '90x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterSubmissionsStuck
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "A change submitted on instance a has been waiting to be committed for 1m 30s"}
  - name: SubmissionsStuck does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_retry_age_seconds{cluster="c",instance="a"}', values: '0 90 0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterSubmissionsStuck
        exp_alerts: []
  - name: SubmissionsRejected fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_retry_rejected_total{cluster="c",instance="a"}', values: '0 0 4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterSubmissionsRejected
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "Instance a rejected 4 submitted changes because its retry queue was full"}
  - name: SubmissionsRejected does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_retry_rejected_total{cluster="c",instance="a"}', values: '4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterSubmissionsRejected
        exp_alerts: []
  - name: LeasesExpiring fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leases_expired_total{cluster="c",instance="a"}', values: '0+2x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterLeasesExpiring
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "10 leases in cluster c expired because they were not renewed"}
  - name: LeasesExpiring does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leases_expired_total{cluster="c",instance="a"}', values: '0 0 1x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterLeasesExpiring
        exp_alerts: []
  - name: ConnectionsRefused fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_connections_refused_total{cluster="c",instance="a",reason="unproven"}', values: '0 0 4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterConnectionsRefused
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, reason: unproven, severity: warning}
            exp_annotations: {summary: "Server a rejected 4 connections to its cluster port (reason: unproven)"}
  - name: ConnectionsRefused does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_connections_refused_total{cluster="c",instance="a",reason="unproven"}', values: '4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterConnectionsRefused
        exp_alerts: []
  - name: PeerNotFollowing fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_replication_lag{cluster="c",instance="a",peer="b:6060"}', values: '20000x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterPeerNotFollowing
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, peer: "b:6060", severity: warning}
            exp_annotations: {summary: "Server b:6060 of cluster c has not acknowledged 20000 log entries"}
  - name: PeerNotFollowing does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_replication_lag{cluster="c",instance="a",peer="b:6060"}', values: '20x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterPeerNotFollowing
        exp_alerts: []
  - name: ListenerBehind fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_lag{cluster="c",instance="a",listener="notes"}', values: '20000x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterListenerBehind
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, listener: notes, severity: warning}
            exp_annotations: {summary: "Listener notes on instance a is 20000 changes behind"}
  - name: ListenerBehind does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_lag{cluster="c",instance="a",listener="notes"}', values: '20x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterListenerBehind
        exp_alerts: []
  - name: EventsFailed fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_dead_letters_total{cluster="c",instance="a",listener="notes"}', values: '0 0 4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterEventsFailed
        exp_alerts:
          - exp_labels: {cluster: c, listener: notes, severity: warning}
            exp_annotations: {summary: "Listener notes skipped 4 events of cluster c because every attempt to handle them failed"}
  - name: EventsFailed does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_dead_letters_total{cluster="c",instance="a",listener="notes"}', values: '4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterEventsFailed
        exp_alerts: []
  - name: ListenerMissedEvents fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_gaps_total{cluster="c",instance="a",listener="notes"}', values: '0 0 4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterListenerMissedEvents
        exp_alerts:
          - exp_labels: {cluster: c, listener: notes, severity: warning}
            exp_annotations: {summary: "Listener notes of cluster c missed changes that the change feed no longer retains"}
  - name: ListenerMissedEvents does not fire
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_gaps_total{cluster="c",instance="a",listener="notes"}', values: '4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterListenerMissedEvents
        exp_alerts: []
  - name: ElectionWithoutOneLeader fires, but not during a leader change
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_election_leading{cluster="c",instance="a",election="imports"}', values: '1 0x10'}
      - {series: 'submarine_cluster_election_leading{cluster="c",instance="b",election="imports"}', values: '0 0 1 1 0x7'}
    alert_rule_test:
      - eval_time: 2m
        alertname: SubmarineClusterElectionWithoutOneLeader
        exp_alerts: []
      - eval_time: 6m
        alertname: SubmarineClusterElectionWithoutOneLeader
        exp_alerts:
          - exp_labels: {cluster: c, election: imports, severity: warning}
            exp_annotations: {summary: "Leader election imports in cluster c has 0 leaders instead of one"}

  - name: QuotaNearlyFull fires for each quota before it is full
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_quota_size_bytes{cluster="c",instance="a",quota="sessions"}', values: '80x10 81x10'}
      - {series: 'submarine_cluster_quota_limit_bytes{cluster="c",instance="a",quota="sessions"}', values: '100x21'}
      - {series: 'submarine_cluster_quota_size_bytes{cluster="c",instance="a",quota="anonymous-sessions"}', values: '80x10 82x10'}
      - {series: 'submarine_cluster_quota_limit_bytes{cluster="c",instance="a",quota="anonymous-sessions"}', values: '100x21'}
      - {series: 'submarine_cluster_quota_size_bytes{cluster="c",instance="a",quota="rate-limits"}', values: '80x10 83x10'}
      - {series: 'submarine_cluster_quota_limit_bytes{cluster="c",instance="a",quota="rate-limits"}', values: '100x21'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterQuotaNearlyFull
        exp_alerts: []
      - eval_time: 13m
        alertname: SubmarineClusterQuotaNearlyFull
        exp_alerts:
          - exp_labels: {cluster: c, quota: sessions, severity: warning}
            exp_annotations: {summary: "The quota sessions of cluster c is 81% full"}
          - exp_labels: {cluster: c, quota: anonymous-sessions, severity: warning}
            exp_annotations: {summary: "The quota anonymous-sessions of cluster c is 82% full"}
          - exp_labels: {cluster: c, quota: rate-limits, severity: warning}
            exp_annotations: {summary: "The quota rate-limits of cluster c is 83% full"}

  - name: JobOverdue fires while a run is overdue by more than 15 minutes
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_jobs_overdue_seconds{cluster="c",instance="a",name="shop/a.run"}', values: '0+60x20 0x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterJobOverdue
        exp_alerts: []
      - eval_time: 18m
        alertname: SubmarineClusterJobOverdue
        exp_alerts:
          - exp_labels: {name: shop/a.run, cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "Job shop/a.run on a in cluster c is overdue by more than 15 minutes"}
      - eval_time: 25m
        alertname: SubmarineClusterJobOverdue
        exp_alerts: []
  - name: JobLongRunning fires while a run has been running for more than 15 minutes
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_jobs_running_seconds{cluster="c",instance="a",name="shop/a.run"}', values: '0+60x20 0x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterJobLongRunning
        exp_alerts: []
      - eval_time: 18m
        alertname: SubmarineClusterJobLongRunning
        exp_alerts:
          - exp_labels: {name: shop/a.run, cluster: c, instance: a, severity: warning}
            exp_annotations: {summary: "Job shop/a.run on a in cluster c has been running for more than 15 minutes"}
      - eval_time: 25m
        alertname: SubmarineClusterJobLongRunning
        exp_alerts: []
  - name: JobMissed fires when a counter increases or starts above 0, and then resolves
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_jobs_missed_total{cluster="c",instance="a",name="shop/a.run",cause="interrupted"}', values: '0x20 1x30'}
      - {series: 'submarine_cluster_jobs_missed_total{cluster="c",instance="b",name="shop/b.run",cause="late"}', values: '_x20 1x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: SubmarineClusterJobMissed
        exp_alerts: []
      - eval_time: 25m
        alertname: SubmarineClusterJobMissed
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, name: shop/a.run, cause: interrupted, severity: warning}
            exp_annotations: {summary: "Job shop/a.run in cluster c missed a run (cause: interrupted)"}
          - exp_labels: {cluster: c, instance: b, name: shop/b.run, cause: late, severity: warning}
            exp_annotations: {summary: "Job shop/b.run in cluster c missed a run (cause: late)"}
      - eval_time: 45m
        alertname: SubmarineClusterJobMissed
        exp_alerts: []
