# Shows for each alert when it fires and when it does not. Run: promtool test rules alerts-test.yml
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
            exp_annotations: {summary: "No process of cluster c knows a leader: nothing can be written"}
  - name: NoLeader stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="a"}', values: '0x20'}
      - {series: 'submarine_cluster_leader_known{cluster="c",instance="b"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: SubmarineClusterNoLeader
        exp_alerts: []
  - name: ServerUnreachable fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_peers{cluster="c",instance="a"}', values: '3x20'}
      - {series: 'submarine_cluster_peers{cluster="c",instance="b"}', values: '3x20'}
      - {series: 'submarine_cluster_peers_reachable{cluster="c",instance="a"}', values: '2x20'}
      - {series: 'submarine_cluster_peers_reachable{cluster="c",instance="b"}', values: '0x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="a"}', values: '1x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="b"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterServerUnreachable
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "The leader of cluster c cannot reach 1 of its servers"}
  - name: ServerUnreachable stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_peers{cluster="c",instance="a"}', values: '3x20'}
      - {series: 'submarine_cluster_peers{cluster="c",instance="b"}', values: '3x20'}
      - {series: 'submarine_cluster_peers_reachable{cluster="c",instance="a"}', values: '3x20'}
      - {series: 'submarine_cluster_peers_reachable{cluster="c",instance="b"}', values: '0x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="a"}', values: '1x20'}
      - {series: 'submarine_cluster_leading{cluster="c",instance="b"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterServerUnreachable
        exp_alerts: []
  - name: ProcessCutOff fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_status{cluster="c",instance="a",status="AVAILABLE"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterProcessCutOff
        exp_alerts:
          - exp_labels: {cluster: c, instance: a, severity: warning, status: AVAILABLE}
            exp_annotations: {summary: "Cluster c is not available to a"}
  - name: ProcessCutOff stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_status{cluster="c",instance="a",status="AVAILABLE"}', values: '0 1x20'}
      - {series: 'submarine_cluster_status{cluster="c",instance="a",status="READ_ONLY"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: SubmarineClusterProcessCutOff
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
            exp_annotations: {summary: "Cluster c had 15 elections in 15 minutes"}
  - name: LeaderChangesOften stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_term{cluster="c",instance="a"}', values: '0 0 7x20'}
      - {series: 'submarine_cluster_term{cluster="c",instance="b"}', values: '0 7x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: SubmarineClusterLeaderChangesOften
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
            exp_annotations: {summary: "Server a of cluster c has failed"}
          - exp_labels: {cluster: c, instance: b, severity: warning}
            exp_annotations: {summary: "Server b of cluster c has failed"}
  - name: ServerFailed stays quiet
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
  - name: ReplicaBehind stays quiet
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
            exp_annotations: {summary: "The disk of server a has 476.8MiB left"}
  - name: DiskNearlyFull stays quiet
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
            exp_annotations: {summary: "The data of server a differs from that of another server"}
          - exp_labels: {cluster: c, instance: b, severity: critical}
            exp_annotations: {summary: "The data of server b differs from that of another server"}
  - name: StateDiffers stays quiet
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
            exp_annotations: {summary: "Server a needs 1.981s to write and fsync its log"}
  - name: DiskSlow stays quiet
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
            exp_annotations: {summary: "1 % of the writes of cluster c take 1.981s or longer"}
  - name: WritesSlow stays quiet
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
            exp_annotations: {summary: "Cluster c rejects 1.667 writes per second"}
  - name: WritesRefused stays quiet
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
            exp_annotations: {summary: "The store of cluster c is 90% full"}
  - name: StoreNearlyFull stays quiet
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
            exp_annotations: {summary: "Cluster c has 90% of the leases it may have"}
  - name: LeasesNearlyFull stays quiet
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
            exp_annotations: {summary: "A watch or listener at a is 60000 revisions behind"}
  - name: FeedReaderBehind stays quiet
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
            exp_annotations: {summary: "A submission of a has waited for 1m 30s"}
  - name: SubmissionsStuck stays quiet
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
            exp_annotations: {summary: "The retry queue of a was full: 4 submissions rejected"}
  - name: SubmissionsRejected stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_retry_rejected_total{cluster="c",instance="a"}', values: '4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterSubmissionsRejected
        exp_alerts: []
  - name: MembersSilent fires
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leases_expired_total{cluster="c",instance="a"}', values: '0+2x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterMembersSilent
        exp_alerts:
          - exp_labels: {cluster: c, severity: warning}
            exp_annotations: {summary: "10 leases of cluster c ended because they were not renewed"}
  - name: MembersSilent stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_leases_expired_total{cluster="c",instance="a"}', values: '0 0 1x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterMembersSilent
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
            exp_annotations: {summary: "The cluster port of a rejected 4 connections: unproven"}
  - name: ConnectionsRefused stays quiet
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
  - name: PeerNotFollowing stays quiet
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
            exp_annotations: {summary: "Listener notes at a is 20000 revisions behind"}
  - name: ListenerBehind stays quiet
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
            exp_annotations: {summary: "Listener notes skipped 4 events of cluster c after errors"}
  - name: EventsFailed stays quiet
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
            exp_annotations: {summary: "Listener notes of cluster c missed changes that are no longer kept"}
  - name: ListenerMissedEvents stays quiet
    interval: 1m
    input_series:
      - {series: 'submarine_cluster_listener_gaps_total{cluster="c",instance="a",listener="notes"}', values: '4x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SubmarineClusterListenerMissedEvents
        exp_alerts: []
  - name: ElectionWithoutOneLeader fires, but not for a change of the leader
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
            exp_annotations: {summary: "Election imports of cluster c has 0 leaders"}

  - name: JobMissed fires for a rise and for a counter that begins above 0, and ends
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
            exp_annotations: {summary: "Job shop/a.run of cluster c has missed a run: interrupted"}
          - exp_labels: {cluster: c, instance: b, name: shop/b.run, cause: late, severity: warning}
            exp_annotations: {summary: "Job shop/b.run of cluster c has missed a run: late"}
      - eval_time: 45m
        alertname: SubmarineClusterJobMissed
        exp_alerts: []
