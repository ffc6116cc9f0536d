# Alerts of placed. The summary says what is wrong, and a section in docs/alerts.md says what to do.
# severity: page wakes somebody, ticket waits for the morning. Everything assumes that the job is called placed.
# Scrape at least every 30 seconds.
#
# One burst keeps a rate up for its whole range. So a rule about a lasting problem needs a "for" longer than its range.
groups:
  - name: placed
    rules:
      - alert: PlacedNodeDown
        expr: up{job="placed"} == 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} does not answer"}
      - alert: PlacedNotReady
        expr: max by (job, instance, reason) (placed_not_ready{reason!="draining"}) == 1
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} does not serve placements ({{ $labels.reason }})"}
      - alert: PlacedMachineFaulty
        # A flapping machine changes its fault, and looks healthy in between. Neither may restart the two minutes.
        expr: max by (job) (max_over_time(placed_faulty_machines[1m])) > 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "a machine is faulty: placed ctl cluster status names it"}
      - alert: PlacedWarning
        # Warnings come and go, so the rule adds up their seconds within an hour. It allows more if members have
        # changed, because each restart can make a worker fail briefly. The last line ends the alert after a repair.
        expr: |
          (
            5 * count_over_time((placed_warnings > 0)[1h:5s]) > 180
            or (
              5 * count_over_time((placed_warnings > 0)[1h:5s]) > 30
              unless on (job) changes(placed_cluster_view_changes_total[65m]) > 0
            )
          )
          and max_over_time(placed_warnings[15m]) > 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} has warned: see placed ctl status, or its log"}
      - alert: PlacedVersionsDiffer
        expr: count by (job) (count by (job, version) (last_over_time(placed_build_info[2m]))) > 1
        for: 1h
        labels: {severity: ticket}
        annotations: {summary: "the nodes run {{ $value }} different versions"}
      - alert: PlacedPlacementsFail
        expr: |
          sum(rate(placed_placements_total{result=~"busy|store|unknown|loading|clock"}[2m]))
            > 0.01 * sum(rate(placed_placements_total[2m]))
        for: 3m
        labels: {severity: page}
        annotations: {summary: "{{ $value | humanize }} placements a second fail on the server side"}
      - alert: PlacedStoreSlow
        expr: |
          histogram_quantile(0.99,
            sum by (instance, op, le) (rate(placed_store_operation_duration_seconds_bucket[3m]))) > 0.5
        for: 5m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.op }} of {{ $labels.instance }} takes {{ $value | humanizeDuration }} (p99)"}
      - alert: PlacedStoreErrors
        expr: |
          sum by (instance) (increase(placed_store_errors_total[2m]))
            + sum by (instance) (increase(placed_store_commits_total{outcome="unknown"}[2m])) > 5
        for: 3m
        labels: {severity: page}
        annotations: {summary: "requests of {{ $labels.instance }} to the store fail"}
      - alert: PlacedStoreQueue
        expr: sum by (job) (min_over_time(placed_store_queue_depth[1m])) > 100
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $value | humanize }} partitions wait for the store"}
      - alert: PlacedStoredDataProblem
        expr: placed_stored_data_problems_total > 0
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} found stored data that it cannot use"}
      - alert: PlacedActorRestarts
        expr: sum by (instance, kind) (increase(placed_actor_restarts_total[15m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "an actor ({{ $labels.kind }}) of {{ $labels.instance }} panicked"}
      - alert: PlacedWorkerFailing
        expr: placed_worker_failing == 1 or increase(placed_worker_panics_total[30m]) > 0
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "the background worker {{ $labels.worker }} of {{ $labels.instance }} fails"}
      - alert: PlacedFanoutSlow
        expr: |
          histogram_quantile(0.99, sum by (instance, le) (rate(placed_fanout_round_seconds_bucket[3m]))) > 0.25
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} to hand a frame to its sessions"}
      - alert: PlacedReadersLag
        expr: placed_ws_lagging_sessions > 10 and placed_ws_lagging_sessions > 0.1 * placed_ws_connections
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $value | humanize }} sessions of {{ $labels.instance }} read too slowly"}
      - alert: PlacedViewsDiffer
        # Nodes are scraped at different moments, so single samples differ whenever a member joins or leaves.
        expr: |
          max by (job) (min_over_time(sum by (job, instance) (placed_cluster_members)[30s:5s]))
            > min by (job) (max_over_time(sum by (job, instance) (placed_cluster_members)[30s:5s]))
        for: 1m
        labels: {severity: page}
        annotations: {summary: "the nodes see different members: one of them sees {{ $value | humanize }}"}
      - alert: PlacedViewUnstable
        # A member that announces its stop is not lost. The second line finds one that does so in a loop.
        expr: |
          increase(placed_cluster_lost_members_total[5m]) > 0
            or changes(process_start_time_seconds{job="placed"}[15m]) > 6
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "members come and go for {{ $labels.instance }}, or it keeps restarting"}
      - alert: PlacedNodePauses
        expr: increase(placed_cluster_pauses_total[15m]) > 2.5 # increase extrapolates two pauses to just over 2
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} keeps pausing"}
      - alert: PlacedMessagesDropped
        expr: sum by (instance) (rate(placed_cluster_dropped_total{reason="full"}[2m])) > 0
        for: 3m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} drops messages: another node does not keep up"}
      - alert: PlacedStrangers
        expr: sum by (instance, what) (increase(placed_cluster_refused_total[5m])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} refuses contacts from outside the cluster ({{ $labels.what }})"}
      - alert: PlacedOwnersDuel
        # Handovers reload partitions too, but they follow a change of the members.
        expr: |
          sum by (instance) (increase(placed_partition_reloads_total[3m])) > 6
            unless on (instance) changes(placed_cluster_view_changes_total[3m]) > 0
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} keeps losing partitions to another node"}
      - alert: PlacedCertificateEnds
        expr: placed_tls_certificate_end_seconds > 0 and placed_tls_certificate_end_seconds - time() < 7 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "the certificate of {{ $labels.instance }} expires within a week"}
      - alert: PlacedInternalCertificateEnds
        expr: placed_certificate_end_seconds{flag!="tls-cert"} > 0 and placed_certificate_end_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "a certificate of --{{ $labels.flag }} on {{ $labels.instance }} expires within two weeks"}
      - alert: PlacedReloadFailed
        expr: sum by (instance, what) (increase(placed_reloads_failed_total[15m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} cannot use a changed file ({{ $labels.what }})"}
      - alert: PlacedBackupOld
        expr: placed_backup_age_seconds > 2 * placed_backup_interval_seconds
        for: 30m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} has missed a scheduled backup"}
      - alert: PlacedBackupBehind
        expr: placed_backup_behind_seconds > placed_backup_behind_limit_seconds
        for: 5m
        labels: {severity: page}
        annotations: {summary: "the continuous backup of {{ $labels.instance }} lacks its newest changes"}
      - alert: PlacedBackupWarning
        expr: |
          max by (job, instance) (
            max_over_time(placed_backup_warnings[2m])
              or max_over_time(placed_worker_failing{worker=~"backups|continuous-backup|cluster-backup|backup-check"}[2m])
          ) > 0
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} warns about its backup: see placed ctl status"}
      - alert: PlacedFileDescriptors
        expr: process_open_fds{job="placed"} > 0.8 * process_max_fds{job="placed"}
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} has {{ $value | humanize }} files and sockets open, over 80 % of its limit"}
      - alert: PlacedTurnedAway
        expr: sum by (instance, limit) (increase(placed_turned_away_total{limit!="messages_per_second"}[5m])) > 20
        labels: {severity: ticket}
        annotations: {summary: "the limit {{ $labels.limit }} of {{ $labels.instance }} turns people away"}
      - alert: PlacedAbuse
        expr: |
          sum by (instance) (rate(placed_ws_bad_messages_total{reason=~"flood|malformed|websocket|too_big|text"}[3m])) > 20
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $value | humanize }} invalid messages a second reach {{ $labels.instance }}"}
