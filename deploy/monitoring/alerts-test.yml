# Tests of the alerts: promtool test rules deploy/monitoring/alerts-test.yml
# Each case lists all alerts that fire, so it also shows that the others stay silent.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a healthy node raises nothing
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="1"}', values: 1x90 }
      - { series: 'heartwood_raft_has_leader{instance="a1"}', values: 1x90 }
      - { series: 'heartwood_disk_low{instance="a1"}', values: 0x90 }
      - { series: 'heartwood_disk_free_bytes{instance="a1"}', values: 900x90 }
      - { series: 'heartwood_disk_headroom_bytes{instance="a1"}', values: 800x90 }
      - { series: 'heartwood_state_bytes{instance="a1"}', values: 50x90 }
      - { series: 'heartwood_raft_log_bytes{instance="a1"}', values: 50x90 }
      - { series: 'heartwood_started_without_state{instance="a1"}', values: 0x90 }
      - { series: 'process_start_time_seconds{instance="a1"}', values: 0x90 }
    promql_expr_test:
      - eval_time: 50m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: one node down is a warning
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'up{job="heartwood", instance="a2"}', values: 1x4 0x10 }
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="1"}', values: 1x14 }
      - { series: 'heartwood_build_info{instance="a2", cluster="a", version="1"}', values: 1x4 stale }
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodNodeDown", severity="warning"}', value: 1 }

  - name: every node down is critical, also after an upgrade
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x4 0x10 }
      - { series: 'up{job="heartwood", instance="a2"}', values: 1x4 0x10 }
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="1"}', values: 1 stale }
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="2"}', values: _ 1x3 stale }
      - { series: 'heartwood_build_info{instance="a2", cluster="a", version="1"}', values: 1x4 stale }
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodClusterDown", severity="critical", cluster="a"}', value: 1 }
          - { labels: '{alertname="HeartwoodNodeDown", severity="warning"}', value: 2 }

  - name: a running cluster does not hide one that is down
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'up{job="heartwood", instance="b1"}', values: 1x4 0x10 }
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="1"}', values: 1x14 }
      - { series: 'heartwood_build_info{instance="b1", cluster="b", version="1"}', values: 1x4 stale }
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodClusterDown", severity="critical", cluster="b"}', value: 1 }
          - { labels: '{alertname="HeartwoodNodeDown", severity="warning"}', value: 1 }

  - name: nodes that never answered are critical
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 0x5 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodClusterDown", severity="critical"}', value: 1 }

  - name: a job without targets is critical
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x4 stale }
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodClusterDown", severity="critical"}', value: 1 }

  - name: no leader
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="1"}', values: 1x5 }
      - { series: 'heartwood_raft_has_leader{instance="a1"}', values: 0x5 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodNoLeader", severity="critical", cluster="a"}', value: 1 }

  - name: a node that stays blocked is critical, and one long script is not
    interval: 15s
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x9 }
      - { series: 'heartwood_node_blocked_seconds{instance="a1"}', values: 0 5+15x8 }
      - { series: 'heartwood_node_blocked_seconds{instance="a2"}', values: 0 0 0 0 8 0x4 }
    promql_expr_test:
      - eval_time: 1m
        expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodNodeBlocked", severity="critical", instance="a1"}', value: 1 }

  - name: no voter to spare
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_raft_voters_spare{instance="a1"}', values: 0x5 }
      - { series: 'heartwood_raft_role{instance="a1", role="leader"}', values: 1x5 }
      - { series: 'heartwood_raft_peer_connected{instance="a1", peer="n2"}', values: 1x5 }
      - { series: 'heartwood_raft_peer_connected{instance="a1", peer="n3"}', values: 0x5 }
    promql_expr_test:
      - eval_time: 4m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodNoNodeToSpare", severity="warning"}', value: 1 }

  - name: a leader change every minute
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_raft_leader_changes_total{instance="a1"}', values: 0+1x20 }
    promql_expr_test:
      - eval_time: 15m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodManyLeaderChanges", severity="warning"}', value: 1 }

  - name: a slow disk that then stalls
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_raft_fsync_duration_seconds_bucket{instance="a1", le="0.5"}', values: 0x20 }
      - { series: 'heartwood_raft_fsync_duration_seconds_bucket{instance="a1", le="1"}', values: 0+9x20 }
      - { series: 'heartwood_raft_fsync_duration_seconds_bucket{instance="a1", le="+Inf"}', values: 0+9x20 }
      - { series: 'heartwood_raft_disk_stalled_seconds{instance="a1"}', values: 0x15 5x5 }
    promql_expr_test:
      - eval_time: 14m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodSlowDisk", severity="warning"}', value: 1 }
      - eval_time: 19m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodSlowDisk", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodDiskStalled", severity="critical"}', value: 1 }

  - name: a disk with little space that then refuses writes
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_disk_free_bytes{instance="a1"}', values: 100x20 }
      - { series: 'heartwood_disk_headroom_bytes{instance="a1"}', values: 50x20 }
      - { series: 'heartwood_state_bytes{instance="a1"}', values: 800x20 }
      - { series: 'heartwood_raft_log_bytes{instance="a1"}', values: 100x20 }
      - { series: 'heartwood_disk_low{instance="a1"}', values: 0x15 1x5 }
    promql_expr_test:
      - eval_time: 12m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodDiskSpaceLow", severity="warning"}', value: 1 }
      - eval_time: 19m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodDiskSpaceLow", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodDiskFull", severity="critical"}', value: 1 }

  - name: only the disk that fills up within six hours raises a warning
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_disk_headroom_bytes{instance="a1"}', values: 1000-5x60 }
      - { series: 'heartwood_disk_headroom_bytes{instance="a2"}', values: 1000-1x60 }
    promql_expr_test:
      - eval_time: 40m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodDiskFillingUp", severity="warning"}', value: 1 }

  - name: a lagging follower and standby, a long apply queue and a wrong clock
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_raft_peer_lag_entries{instance="a1", peer="n2"}', values: 20000x15 }
      - { series: 'heartwood_raft_learner_lag_seconds{instance="a4"}', values: 45x15 }
      - { series: 'heartwood_raft_learner_lag_seconds{instance="a5"}', values: 1x15 }
      - { series: 'heartwood_raft_apply_queue_entries{instance="a1"}', values: 2000x15 }
      - { series: 'heartwood_clock_offset_seconds{instance="a1"}', values: -1x15 }
    promql_expr_test:
      - eval_time: 12m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodFollowerBehind", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodStandbyBehind", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodApplyQueue", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodClockOff", severity="warning"}', value: 1 }

  - name: log time stays ahead of the clocks, and the clock of a2 is wrong besides
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_clock_offset_seconds{instance="a1"}', values: -200000x90 }
      - { series: 'heartwood_clock_offset_seconds{instance="a2"}', values: -200005x90 }
      - { series: 'heartwood_log_time_ahead_seconds{instance="a1"}', values: 200000x90 }
      - { series: 'heartwood_log_time_ahead_seconds{instance="a2"}', values: 200000x90 }
    promql_expr_test:
      - eval_time: 12m
        expr: count(ALERTS{alertname="HeartwoodClockOff", alertstate="firing"})
        exp_samples: [{ labels: "{}", value: 2 }]
      - eval_time: 70m
        expr: count by (instance) (ALERTS{alertname="HeartwoodClockOff"})
        exp_samples: [{ labels: '{instance="a2"}', value: 1 }]

  - name: a link between two voters stays broken
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x5 }
      - { series: 'heartwood_raft_broken_links{instance="a1"}', values: 2x5 }
      - { series: 'heartwood_raft_broken_links{instance="a2"}', values: 0 0 0 1 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodLinkBroken", severity="warning"}', value: 1 }

  - name: an unfit node whose log output has stalled
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x5 }
      - { series: 'heartwood_raft_unfit{instance="a1"}', values: 1x5 }
      - { series: 'heartwood_raft_unfit{instance="a2"}', values: 0 0 0 1 }
      - { series: 'heartwood_log_output_wait_seconds{instance="a1"}', values: 0 60 120 180 }
      - { series: 'heartwood_audit_lines_dropped_total{instance="a1"}', values: 0 0 0 7 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodNodeUnfit", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodLogOutputStalled", severity="warning"}', value: 1 }
          - { labels: '{alertname="HeartwoodAuditLinesLost", severity="critical"}', value: 1 }

  - name: a blocked snapshot, a clock jump and an internal error fire at once
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x5 }
      - { series: 'heartwood_snapshot_blocked{instance="a1"}', values: 0 0 1 }
      - { series: 'heartwood_clock_jump_held_seconds{instance="a1"}', values: 0 0 31536000 }
      - { series: 'heartwood_clock_jump_held_seconds{instance="a2"}', values: 0 0 0 }
      - { series: 'heartwood_internal_errors_total{instance="a1"}', values: 0 0 1 }
      - { series: 'heartwood_internal_errors_total{instance="a2"}', values: 3 3 3 }
      - { series: 'heartwood_connection_faults_total{instance="a3"}', values: 0 0 1 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodSnapshotBlocked", severity="critical"}', value: 1 }
          - { labels: '{alertname="HeartwoodClockJump", severity="critical"}', value: 1 }
          - { labels: '{alertname="HeartwoodInternalErrors", severity="warning"}', value: 2 }

  - name: damage that was seen once lasts an hour
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_scrub_damaged_rows{instance="a1"}', values: 0 1 stale }
      - { series: 'heartwood_raft_log_damaged_entries{instance="a2"}', values: 0 1 0x80 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodDamage", severity="critical"}', value: 2 }
      - eval_time: 70m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a start without the state counts as damage for an hour
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_started_without_state{instance="a1"}', values: 1x80 }
      - { series: 'process_start_time_seconds{instance="a1"}', values: 0x80 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodDamage", severity="critical"}', value: 1 }
      - eval_time: 70m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a repair at the start or later counts as damage for an hour
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_repairs_total{instance="a1"}', values: 1x80 }
      - { series: 'process_start_time_seconds{instance="a1"}', values: 0x80 }
      - { series: 'heartwood_repairs_total{instance="a2"}', values: 0 1x80 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodDamage", severity="critical"}', value: 2 }
      - eval_time: 70m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: history is cut short by its size limit
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_history_horizon_age_seconds{instance="a1"}', values: 100x40 }
      - { series: 'heartwood_history_retention_seconds{instance="a1"}', values: 3600x40 }
      - { series: 'heartwood_history_horizon_revision{instance="a1"}', values: 0+10x40 }
    promql_expr_test:
      - eval_time: 35m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodHistoryShort", severity="warning"}', value: 1 }

  - name: history that fills a disk matters only if it cannot give way
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x90 }
      - { series: 'heartwood_disk_headroom_bytes{instance="a1"}', values: 1000-10x40 }
      - { series: 'heartwood_history_reclaimable_bytes{instance="a1"}', values: 0+10x40 }
      - { series: 'heartwood_history_held{instance="a2"}', values: 1x40 }
    promql_expr_test:
      - eval_time: 35m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodHistoryHeld", severity="warning"}', value: 1 }

  - name: backups are old, or missing beside an archive; a cluster without any is left alone
    interval: 5m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x340 }
      - { series: 'heartwood_build_info{instance="a1", cluster="old"}', values: 1x340 }
      - { series: 'heartwood_backup_last_timestamp_seconds{instance="a1"}', values: 60x340 }
      - { series: 'heartwood_archive_last_timestamp_seconds{instance="a1"}', values: 0x340 }
      - { series: 'heartwood_build_info{instance="b1", cluster="no-base"}', values: 1x340 }
      - { series: 'heartwood_backup_last_timestamp_seconds{instance="b1"}', values: 0x340 }
      - { series: 'heartwood_archive_last_timestamp_seconds{instance="b1"}', values: 1+300x340 }
      - { series: 'heartwood_build_info{instance="c1", cluster="none"}', values: 1x340 }
      - { series: 'heartwood_backup_last_timestamp_seconds{instance="c1"}', values: 0x340 }
      - { series: 'heartwood_archive_last_timestamp_seconds{instance="c1"}', values: 0x340 }
    promql_expr_test:
      - eval_time: 25h
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 28h
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodBackupOld", severity="warning", cluster="old"}', value: 1 }
          - { labels: '{alertname="HeartwoodBackupOld", severity="warning", cluster="no-base"}', value: 1 }

  - name: the archive falls behind
    interval: 1m
    input_series:
      - { series: 'up{job="heartwood", instance="a1"}', values: 1x20 }
      - { series: 'heartwood_build_info{instance="a1", cluster="a"}', values: 1x20 }
      - { series: 'heartwood_archive_last_timestamp_seconds{instance="a1"}', values: 60x20 }
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 10m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HeartwoodArchiveBehind", severity="warning", cluster="a"}', value: 1 }

  - name: a rival cluster is critical at once, and a foreign voter is a warning
    interval: 1m
    input_series:
      - { series: 'heartwood_rival_cluster{instance="a1"}', values: 0 1 }
      - { series: 'heartwood_rival_cluster{instance="a2"}', values: 1 0 }
      - { series: 'heartwood_foreign_voter{instance="a1"}', values: 1 0 }
      - { series: 'heartwood_foreign_voter{instance="a2"}', values: 0 1 }
    promql_expr_test:
      - eval_time: 1m
        expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodForeignVoter", severity="warning", instance="a2"}', value: 1 }
          - { labels: '{alertname="HeartwoodRivalCluster", severity="critical", instance="a1"}', value: 1 }

  - name: a rescue password or a hidden feed that stays is a warning
    interval: 1m
    input_series:
      - { series: 'heartwood_rescue_password_set{instance="a1"}', values: 1x30 }
      - { series: 'heartwood_rescue_password_set{instance="a2"}', values: 1x5 0x25 }
      - { series: 'heartwood_feed_hidden{instance="a2"}', values: 1x30 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodRescuePassword", instance="a1"}', value: 1 }
          - { labels: '{alertname="HeartwoodFeedHidden", instance="a2"}', value: 1 }

  - name: a cache that stays over its limit, or has a queue, is a warning
    interval: 1m
    input_series:
      - { series: 'heartwood_cache_over_limit{instance="a1"}', values: 1x30 }
      - { series: 'heartwood_cache_over_limit{instance="a2"}', values: 0x14 1x15 }
      - { series: 'heartwood_cache_has_queue{instance="a1"}', values: 0x30 }
      - { series: 'heartwood_cache_has_queue{instance="a2"}', values: 0x14 1x15 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodCacheOverLimit", instance="a1"}', value: 1 }
          - { labels: '{alertname="HeartwoodCacheHasQueue", instance="a2"}', value: 1 }

  - name: a pattern that matches every key by mistake is critical
    interval: 1m
    input_series:
      - { series: 'heartwood_pattern_misread{instance="a1"}', values: 0x30 }
      - { series: 'heartwood_pattern_misread{instance="a2"}', values: 0x14 1x15 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, instance, severity) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodPatternMisread", instance="a2", severity="critical"}', value: 1 }

  - name: a mass deletion is one warning for its cluster, until it is undone or an hour old
    interval: 1m
    input_series:
      - { series: 'heartwood_build_info{instance="a1", cluster="a", version="1"}', values: 1x90 }
      - { series: 'heartwood_build_info{instance="a2", cluster="a", version="1"}', values: 1x90 }
      - { series: 'heartwood_build_info{instance="b1", cluster="b", version="1"}', values: 1x90 }
      - { series: 'heartwood_mass_deletion_timestamp_seconds{instance="a1"}', values: 0x9 600x80 }
      - { series: 'heartwood_mass_deletion_timestamp_seconds{instance="a2"}', values: 0x9 600x80 }
      - { series: 'heartwood_mass_deletion_timestamp_seconds{instance="b1"}', values: 0x9 600x4 0x75 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, severity, cluster) (ALERTS{alertstate="firing", cluster=~"a|b"})
        exp_samples:
          - { labels: '{alertname="HeartwoodMassDeletion", severity="warning", cluster="a"}', value: 1 }
      - eval_time: 75m
        expr: count by (alertname) (ALERTS{alertname="HeartwoodMassDeletion"})
        exp_samples: []

  - name: data near its quota is a warning, at its quota critical, and without a quota nothing
    interval: 1m
    input_series:
      - { series: 'heartwood_data_bytes{instance="a1"}', values: 89x10 91x20 100x10 }
      - { series: 'heartwood_max_data_bytes{instance="a1"}', values: 100x42 }
      - { series: 'heartwood_data_bytes{instance="a2"}', values: 100x42 }
      - { series: 'heartwood_max_data_bytes{instance="a2"}', values: 0x42 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{instance=~"a."}
        exp_samples: []
      - eval_time: 30m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodDataLimit", instance="a1"}', value: 1 }
      - eval_time: 34m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity="critical", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodDataLimitReached", instance="a1"}', value: 1 }

  - name: a certificate that expires soon and unusable TLS files are warnings, but TLS that is off is not
    interval: 1m
    input_series:
      - { series: 'heartwood_tls_certificate_expiry_timestamp_seconds{instance="a1"}', values: 86400x30 }
      - { series: 'heartwood_tls_certificate_expiry_timestamp_seconds{instance="a2"}', values: 0x30 }
      - { series: 'heartwood_tls_certificate_expiry_timestamp_seconds{instance="a3"}', values: 8640000x30 }
      - { series: 'heartwood_tls_reload_failed{instance="a3"}', values: 1x30 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodCertificateExpiring", instance="a1"}', value: 1 }
          - { labels: '{alertname="HeartwoodTlsReloadFailed", instance="a3"}', value: 1 }

  - name: latency, errors and crashes are warnings, but redirects, rare errors and a planned restart are not
    interval: 1m
    input_series:
      - { series: 'heartwood_write_duration_seconds_bucket{le="0.01", instance="a1"}', values: 0+50x30 }
      - { series: 'heartwood_write_duration_seconds_bucket{le="1", instance="a1"}', values: 0+100x30 }
      - { series: 'heartwood_write_duration_seconds_bucket{le="+Inf", instance="a1"}', values: 0+100x30 }
      - { series: 'heartwood_command_duration_seconds_bucket{le="0.01", instance="a2"}', values: 0+50x30 }
      - { series: 'heartwood_command_duration_seconds_bucket{le="1", instance="a2"}', values: 0+100x30 }
      - { series: 'heartwood_command_duration_seconds_bucket{le="+Inf", instance="a2"}', values: 0+100x30 }
      - { series: 'heartwood_command_duration_seconds_bucket{le="0.01", instance="a3"}', values: 0+100x30 }
      - { series: 'heartwood_command_duration_seconds_bucket{le="1", instance="a3"}', values: 0+100x30 }
      - { series: 'heartwood_command_duration_seconds_bucket{le="+Inf", instance="a3"}', values: 0+100x30 }
      - { series: 'heartwood_errors_total{error="ERR", instance="a1"}', values: 0+6000x30 }
      - { series: 'heartwood_errors_total{error="OOM", instance="a2"}', values: 0+1x30 }
      - { series: 'heartwood_errors_total{error="MOVED", instance="a3"}', values: 0+6000x30 }
      - { series: 'heartwood_errors_total{error="ERR", instance="a3"}', values: 0+600x30 }
      - { series: 'heartwood_command_duration_seconds_count{instance="a1"}', values: 0+60000x30 }
      - { series: 'heartwood_command_duration_seconds_count{instance="a3"}', values: 0+60000x30 }
      - { series: 'process_start_time_seconds{job="heartwood", instance="a1"}', values: 0+60x30 }
      - { series: 'process_start_time_seconds{job="heartwood", instance="a2"}', values: 0x10 600x20 }
      - { series: 'process_start_time_seconds{job="heartwood", instance="a3"}', values: 0x10 600x20 }
      - { series: 'heartwood_started_after_crash{job="heartwood", instance="a2"}', values: 0x10 1x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance=~"a."})
        exp_samples:
          - { labels: '{alertname="HeartwoodHighLatency", instance="a1"}', value: 1 }
          - { labels: '{alertname="HeartwoodHighLatency", instance="a2"}', value: 1 }
          - { labels: '{alertname="HeartwoodErrorReplies", instance="a1"}', value: 1 }
          - { labels: '{alertname="HeartwoodErrorReplies", instance="a2"}', value: 1 }
          - { labels: '{alertname="HeartwoodRestarted", instance="a1"}', value: 1 }
          - { labels: '{alertname="HeartwoodRestarted", instance="a2"}', value: 1 }
