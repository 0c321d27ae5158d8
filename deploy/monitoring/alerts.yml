# Alerts for Prometheus. Each says what a person should do. docs/reference/metrics.md has the metrics.
groups:
  - name: heartwood
    rules:
      # A node that is down has no metrics, so its cluster's name comes from the last day. The alert
      # has no cluster label if no name is known, or if the job has no targets.
      - alert: HeartwoodClusterDown
        expr: >-
          max by (cluster) (max by (cluster, instance) (last_over_time(heartwood_build_info[1d]))
            * on (instance) group_left () max by (instance) (up{job="heartwood"})) == 0
          or on () max(up{job="heartwood"}) == 0
          or on () absent(up{job="heartwood"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No node of {{ or $labels.cluster \"any cluster\" }} answers."
          action: "Start the nodes. If they are running, check the network and the admin-token that Prometheus uses."
      - alert: HeartwoodNoLeader
        expr: max by (cluster) (heartwood_raft_has_leader * on (instance) group_left (cluster) heartwood_build_info) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no leader: writes wait."
          action: "Start the nodes that are down, or repair the network between them. RAFT EXPLAIN on any node names them."
      - alert: HeartwoodNodeDown
        expr: up{job="heartwood"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          action: "Start it again: until then, fewer nodes may fail."
      - alert: HeartwoodNoNodeToSpare
        expr: heartwood_raft_voters_spare == 0 and on (instance) heartwood_raft_role{role="leader"} == 1 and on (instance) count by (instance) (heartwood_raft_peer_connected) > 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "One more failure stops all writes, says the leader {{ $labels.instance }}."
          action: "Start the nodes that do not answer."
      - alert: HeartwoodManyLeaderChanges
        expr: increase(heartwood_raft_leader_changes_total[15m]) >= 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value }} changes of the leader in 15 minutes."
          action: "Look for slow disks and lost packets; raise election-timeout-ms if the network is slow."
      - alert: HeartwoodRestarted
        expr: changes(process_start_time_seconds{job="heartwood"}[30m]) >= 3 or (heartwood_started_after_crash == 1 and time() - process_start_time_seconds < 1800)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has crashed, or has restarted three times in 30 minutes."
          action: "Read its log before the start. If that has no ERROR, look for a kill for lack of memory with journalctl -k."
      - alert: HeartwoodHighLatency
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(heartwood_write_duration_seconds_bucket[5m]))) > 0.5
          or histogram_quantile(0.99, sum by (instance, le) (rate(heartwood_command_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in a hundred commands or writes on {{ $labels.instance }} takes {{ $value }} s."
          action: "The dashboard's events and the log's stall lines name the command and its client. Throttle its user with user-rate-limit on each node (heartwood cli --all-nodes)."
      # Client libraries get the excluded errors in normal operation.
      - alert: HeartwoodErrorReplies
        expr: >-
          sum by (instance, error) (rate(heartwood_errors_total{error!~"MOVED|ASK|NOSCRIPT|BUSYGROUP"}[5m])) > 1
          > on (instance) group_left () 0.05 * sum by (instance) (rate(heartwood_command_duration_seconds_count[5m]))
          or sum by (instance, error) (rate(heartwood_errors_total{error=~"MISCONF|OOM"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} answers {{ $value }} commands a second with {{ $labels.error }}."
          action: "Look up the error in the manual. INFO errorsources names the commands that fail, and their clients."
      - alert: HeartwoodSlowDisk
        expr: histogram_quantile(0.99, rate(heartwood_raft_fsync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in a hundred writes to the log of {{ $labels.instance }} takes {{ $value }} s."
          action: "Give the log a faster disk, or one of its own."
      - alert: HeartwoodDiskStalled
        expr: heartwood_raft_disk_stalled_seconds > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} has not done a write for {{ $value }} s."
          action: "Check the disk. The node does not lead until the disk works."
      - alert: HeartwoodLinkBroken
        expr: heartwood_raft_broken_links > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A voter does not hear another one that runs, says {{ $labels.instance }}."
          action: "Run heartwood status for the link, and check the network. Stop no node meanwhile."
      - alert: HeartwoodNodeUnfit
        expr: heartwood_raft_unfit == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a stalled disk or thread, or lacks data or a link, so it is neither ready nor spare."
          action: "Run heartwood status for the cause. Stop no other node meanwhile."
      - alert: HeartwoodRivalCluster
        expr: heartwood_rival_cluster == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has found another cluster that claims the same nodes. Both may accept writes."
          action: "heartwood status and the node's log describe both clusters, with the steps to keep either one."
      - alert: HeartwoodForeignVoter
        expr: heartwood_foreign_voter == 1
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found another cluster at the address of a voter. Both may accept writes."
          action: "Run heartwood status. Stop one of the clusters, or remove the voter if its address was only reused."
      # The metric spans the retries of a client, so the alert needs no "for".
      - alert: HeartwoodNodeBlocked
        expr: heartwood_node_blocked_seconds > 15
        labels: { severity: critical }
        annotations:
          summary: "A command has blocked {{ $labels.instance }} for {{ $value | humanizeDuration }}: reads and writes wait."
          action: "heartwood status names the command, its script and its client. Stop that client. A restart would run the command again."
      - alert: HeartwoodLogOutputStalled
        expr: heartwood_log_output_wait_seconds > 3
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The log output of {{ $labels.instance }} is {{ $value }} s behind."
          action: "Check the program that reads its standard output, or the disk of its logfile."
      - alert: HeartwoodAuditLinesLost
        expr: increase(heartwood_audit_lines_dropped_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has dropped audit lines."
          action: "Check the program that reads its standard output, or the disk of its logfile."
      - alert: HeartwoodDiskFull
        expr: heartwood_disk_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is below disk-min-free: as leader it refuses writes with MISCONF."
          action: "Free disk space or enlarge the disk. Run heartwood usage to see which keys take the space, and heartwood erase --delete to remove unwanted ones."
      - alert: HeartwoodDiskSpaceLow
        expr: (heartwood_disk_headroom_bytes + heartwood_history_reclaimable_bytes or heartwood_disk_headroom_bytes) < 0.1 * (heartwood_disk_free_bytes + heartwood_state_bytes + heartwood_raft_log_bytes)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has less than a tenth of its disk space left."
          action: "Run heartwood usage to see which keys take the space, and heartwood erase --delete to remove unwanted ones. Or enlarge the disk, or shorten history-retention."
      - alert: HeartwoodDiskFillingUp
        expr: predict_linear(heartwood_disk_headroom_bytes[1h], 6 * 3600) < 0 unless predict_linear(heartwood_disk_headroom_bytes[1h], 6 * 3600) + predict_linear(heartwood_history_reclaimable_bytes[1h], 6 * 3600) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "At this rate, {{ $labels.instance }} runs out of disk space within six hours."
          action: "Run heartwood usage to see which keys take the space, and heartwood erase --delete to remove unwanted ones. Enlarge the disk if the growth is wanted."
      - alert: HeartwoodDataLimit
        expr: heartwood_data_bytes / (heartwood_max_data_bytes > 0) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The data of {{ $labels.instance }} takes {{ $value | humanizePercentage }} of max-data-bytes."
          action: "Raise max-data-bytes, or run heartwood usage to see which keys and history take the space."
      - alert: HeartwoodDataLimitReached
        expr: heartwood_data_bytes >= (heartwood_max_data_bytes > 0)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has reached max-data-bytes: as leader it refuses new data with OOM."
          action: "Raise max-data-bytes, or run heartwood usage to see which keys and history take the space."
      - alert: HeartwoodFollowerBehind
        expr: heartwood_raft_peer_lag_entries > 10000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} lacks {{ $value }} entries."
          action: "Look at its disk and at the network to it."
      - alert: HeartwoodStandbyBehind
        expr: heartwood_raft_learner_lag_seconds > 30
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The learner {{ $labels.instance }} may lack the writes of the last {{ $value }} s."
          action: "Check its disk and its link to the voters. If they are lost for good, run heartwood recover on it."
      - alert: HeartwoodApplyQueue
        expr: heartwood_raft_apply_queue_entries > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} committed entries to apply: reads wait."
          action: "Look for slow commands with SLOWLOG GET."
      - alert: HeartwoodSnapshotBlocked
        expr: heartwood_snapshot_blocked > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot finish a snapshot, so a member stays behind."
          action: "Run heartwood status for the reason. Free disk space, or raise snapshot-max-rate."
      # The cluster follows after five minutes, so this alert must not wait.
      - alert: HeartwoodClockJump
        expr: heartwood_clock_jump_held_seconds > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} sees the clocks {{ $value | humanizeDuration }} ahead. Keys expire five minutes after the jump, and so do locks taken meanwhile."
          action: "If the date is wrong, correct it or stop the nodes now. If it is right, run RAFT CONFIRMTIME now."
      - alert: HeartwoodInternalErrors
        expr: increase(heartwood_internal_errors_total[1h]) > 0 or increase(heartwood_connection_faults_total[1h]) > 0 or increase(heartwood_missed_wakeups_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Commands or connections have failed on {{ $labels.instance }} because of a bug."
          action: "The ERROR lines of the node's log name the command or the client. Report the bug, and avoid such a command."
      - alert: HeartwoodClockOff
        # Log time may stay ahead for ever after a wrong date. That alone fires only for an hour.
        expr: >
          abs(heartwood_clock_offset_seconds) > 0.25 unless (
            abs(heartwood_clock_offset_seconds + (heartwood_log_time_ahead_seconds > 0)) < 1
            and heartwood_log_time_ahead_seconds offset 1h > 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value }} s off."
          action: "Let the machines take their time from one source (NTP)."
      # Damage is visible only briefly: an entry is repaired, and a damaged row stops the node, which
      # then starts without its state. So one sample is enough, and the alert lasts an hour.
      - alert: HeartwoodDamage
        expr: >-
          max_over_time(heartwood_raft_log_damaged_entries[1h]) > 0
          or max_over_time(heartwood_scrub_damaged_rows[1h]) > 0
          or increase(heartwood_repairs_total[1h]) > 0
          or (heartwood_repairs_total > 0 and time() - process_start_time_seconds < 3600)
          or (heartwood_started_without_state == 1 and time() - process_start_time_seconds < 3600)
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has found damaged data on its disk."
          action: "Replace the disk. The node repairs itself from the others. A node alone needs a backup, or heartwood recover --salvage."
      # A cluster that has never had a backup or an archive gets no alert. An archive is of no use
      # without a base backup, which may take a while at first.
      - alert: HeartwoodBackupOld
        expr: >-
          time() - max by (cluster) (
            (heartwood_backup_last_timestamp_seconds > 0
              or heartwood_backup_last_timestamp_seconds and heartwood_archive_last_timestamp_seconds > 0)
            * on (instance) group_left (cluster) heartwood_build_info) > 26 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Cluster {{ $labels.cluster }} has had no backup for over 26 hours."
          action: "Read the output of heartwood backup or heartwood archive, and run it again."
      - alert: HeartwoodArchiveBehind
        expr: >-
          time() - max by (cluster) ((heartwood_archive_last_timestamp_seconds > 0)
            * on (instance) group_left (cluster) heartwood_build_info) > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The archive of cluster {{ $labels.cluster }} is {{ $value }} s behind."
          action: "Start heartwood archive, or read its output. If you no longer archive, run RAFT ARCHIVED 0."
      - alert: HeartwoodCertificateExpiring
        expr: (heartwood_tls_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 24 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }}, or its CA, expires within two weeks."
          action: "heartwood status says which. Renew the certificate, or change the CA. The node reloads its files by itself."
      - alert: HeartwoodTlsReloadFailed
        expr: heartwood_tls_reload_failed == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot use its changed TLS files, and may not start again."
          action: "Read tls_reload_error in INFO tls, and repair the files."
      - alert: HeartwoodRescuePassword
        expr: heartwood_rescue_password_set == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a rescue password, which gives all rights."
          action: "When the users are repaired, restart it without rescue-password."
      - alert: HeartwoodFeedHidden
        expr: heartwood_feed_hidden == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A key on {{ $labels.instance }} has the name of a change feed, so readers of that feed get no changes."
          action: "Rename or delete the keys that begin with __changes__:, __diffs__:, __changes+connection__: or __diffs+connection__:."
      - alert: HeartwoodCacheOverLimit
        expr: heartwood_cache_over_limit == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The cache on {{ $labels.instance }} is over cache-max-bytes, and too few of its keys have an expiry to be evicted."
          action: "Give its keys an expiry, raise cache-max-bytes, or run CONFIG SET cache-evicts all."
      - alert: HeartwoodCacheHasQueue
        expr: heartwood_cache_has_queue == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A client of {{ $labels.instance }} has blocked on a cache key, or popped from it. That key is probably a queue, whose jobs can be evicted."
          action: "INFO cache on that node names the key. Change cache-keys or cache-databases so that they leave it out."
      - alert: HeartwoodPatternMisread
        expr: heartwood_pattern_misread == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A lone * in cache-keys or history-exclude-pattern matches every key on {{ $labels.instance }}. No write can be undone."
          action: "heartwood status shows the setting and its correction."
      - alert: HeartwoodMassDeletion
        expr: >-
          time() - max by (cluster) ((heartwood_mass_deletion_timestamp_seconds > 0)
            * on (instance) group_left (cluster) heartwood_build_info) < 3600
        labels: { severity: warning }
        annotations:
          summary: "Clients have deleted at least a tenth of a database in cluster {{ $labels.cluster }}."
          action: "If that was a mistake, stop the program, and run the undo that heartwood status prints."
      - alert: HeartwoodHistoryHeld
        expr: heartwood_history_held == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A pin or history-max-bytes can keep more history than fits on {{ $labels.instance }}."
          action: "Remove old pins, run CONFIG SET history-max-bytes auto, or enlarge the disk."
      - alert: HeartwoodHistoryShort
        expr: heartwood_history_horizon_age_seconds < 0.8 * heartwood_history_retention_seconds and increase(heartwood_history_horizon_revision[1h]) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps only {{ $value }} s of the past: its limit of size is reached."
          action: "Enlarge the fullest disk, or raise the setting that history_limited_by names. Or exclude keys that change all the time: INFO history names them."
