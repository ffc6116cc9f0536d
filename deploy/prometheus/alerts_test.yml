# promtool test rules alerts_test.yml: what makes alerts fire, and what does not.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a node that is gone, while another stays
    interval: 15s
    input_series:
      - {series: 'up{job="placed",instance="a"}', values: "1x40"}
      - {series: 'up{job="placed",instance="b"}', values: "1x8 0x32"}
    alert_rule_test:
      - {eval_time: 2m, alertname: PlacedNodeDown, exp_alerts: []}
      - eval_time: 4m
        alertname: PlacedNodeDown
        exp_alerts:
          - exp_labels: {severity: page, job: placed, instance: b}
            exp_annotations: {summary: b does not answer}

  - name: a node that starts, one that drains, and one whose clock is off
    interval: 15s
    input_series:
      - {series: 'placed_not_ready{job="placed",instance="a",reason="blocks"}', values: "1x6 0x34"}
      - {series: 'placed_not_ready{job="placed",instance="b",reason="draining"}', values: "1x40"}
      - {series: 'placed_not_ready{job="placed",instance="c",reason="clock"}', values: "0x8 1x32"}
      - {series: 'placed_not_ready{job="placed",instance="c",reason="store"}', values: "0x40"}
    alert_rule_test:
      - {eval_time: 3m, alertname: PlacedNotReady, exp_alerts: []}
      - eval_time: 5m
        alertname: PlacedNotReady
        exp_alerts:
          - exp_labels: {severity: page, job: placed, instance: c, reason: clock}
            exp_annotations: {summary: c does not serve placements (clock)}

  - name: refusals caused by the user do not count as failures
    interval: 15s
    input_series:
      - {series: 'placed_placements_total{instance="a",result="accepted"}', values: "0+1500x40"}
      - {series: 'placed_placements_total{instance="a",result="cooldown"}', values: "0+1500x40"}
      - {series: 'placed_placements_total{instance="a",result="store"}', values: "0x20 0+300x20"}
    alert_rule_test:
      - {eval_time: 5m, alertname: PlacedPlacementsFail, exp_alerts: []}
      - eval_time: 10m
        alertname: PlacedPlacementsFail
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations: {summary: 20 placements a second fail on the server side}

  - name: nodes that see different members
    interval: 15s
    input_series:
      - {series: 'placed_cluster_members{job="placed",instance="a",state="serving"}', values: "3x40"}
      - {series: 'placed_cluster_members{job="placed",instance="b",state="serving"}', values: "3x8 2x32"}
      - {series: 'placed_cluster_members{job="placed",instance="b",state="draining"}', values: "0x40"}
    alert_rule_test:
      - {eval_time: 2m, alertname: PlacedViewsDiffer, exp_alerts: []}
      - eval_time: 5m
        alertname: PlacedViewsDiffer
        exp_alerts:
          - exp_labels: {severity: page, job: placed}
            exp_annotations: {summary: "the nodes see different members: one of them sees 3"}

  - name: a certificate, and a node without one
    interval: 4m
    input_series:
      - {series: 'placed_tls_certificate_end_seconds{instance="a"}', values: "608400x40"}
      - {series: 'placed_tls_certificate_end_seconds{instance="b"}', values: "0x40"}
    alert_rule_test:
      - {eval_time: 30m, alertname: PlacedCertificateEnds, exp_alerts: []}
      - eval_time: 2h
        alertname: PlacedCertificateEnds
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations: {summary: the certificate of a expires within a week}

  - name: the certificates between nodes, a flag without a file, and the public certificate
    interval: 4m
    input_series:
      - {series: 'placed_certificate_end_seconds{instance="a",flag="cluster-ca"}', values: "1213200x40"}
      - {series: 'placed_certificate_end_seconds{instance="a",flag="cassandra-ca"}', values: "0x40"}
      - {series: 'placed_certificate_end_seconds{instance="a",flag="tls-cert"}', values: "1213200x40"}
    alert_rule_test:
      - {eval_time: 30m, alertname: PlacedInternalCertificateEnds, exp_alerts: []}
      - eval_time: 2h
        alertname: PlacedInternalCertificateEnds
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, flag: cluster-ca}
            exp_annotations: {summary: a certificate of --cluster-ca on a expires within two weeks}

  - name: a slow store
    interval: 15s
    input_series:
      - {series: 'placed_store_operation_duration_seconds_bucket{instance="a",op="commit_block",le="0.512"}', values: "0+1x60"}
      - {series: 'placed_store_operation_duration_seconds_bucket{instance="a",op="commit_block",le="1.024"}', values: "0+10x60"}
      - {series: 'placed_store_operation_duration_seconds_bucket{instance="a",op="commit_block",le="+Inf"}', values: "0+10x60"}
      - {series: 'placed_store_operation_duration_seconds_bucket{instance="a",op="commit_shard",le="0.256"}', values: "0+10x60"}
      - {series: 'placed_store_operation_duration_seconds_bucket{instance="a",op="commit_shard",le="+Inf"}', values: "0+10x60"}
    alert_rule_test:
      - eval_time: 14m
        alertname: PlacedStoreSlow
        exp_alerts:
          - exp_labels: {severity: page, instance: a, op: commit_block}
            exp_annotations: {summary: "commit_block of a takes 1.018s (p99)"}

  - name: hourly backups that stop on one node
    interval: 1m
    input_series:
      - {series: 'placed_backup_age_seconds{instance="a"}', values: "0+60x180"}
      - {series: 'placed_backup_age_seconds{instance="b"}', values: "0+60x59 0+60x59 0+60x60"}
      - {series: 'placed_backup_interval_seconds{instance="a"}', values: "3600x180"}
      - {series: 'placed_backup_interval_seconds{instance="b"}', values: "3600x180"}
    alert_rule_test:
      - {eval_time: 2h, alertname: PlacedBackupOld, exp_alerts: []}
      - eval_time: 3h
        alertname: PlacedBackupOld
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations: {summary: a has missed a scheduled backup}

  - name: a continuous backup that stops after ten minutes
    interval: 1m
    input_series:
      - {series: 'placed_backup_behind_seconds{instance="a"}', values: "10x9 10+60x20"}
      - {series: 'placed_backup_behind_limit_seconds{instance="a"}', values: "70x30"}
    alert_rule_test:
      - {eval_time: 15m, alertname: PlacedBackupBehind, exp_alerts: []}
      - eval_time: 20m
        alertname: PlacedBackupBehind
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations: {summary: the continuous backup of a lacks its newest changes}

  - name: an actor that panics once
    interval: 15s
    input_series:
      - {series: 'placed_actor_restarts_total{instance="a",kind="user"}', values: "0x8 1x100"}
      - {series: 'placed_actor_restarts_total{instance="a",kind="feed"}', values: "0x108"}
    alert_rule_test:
      - eval_time: 5m
        alertname: PlacedActorRestarts
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, kind: user}
            exp_annotations: {summary: an actor (user) of a panicked}
      - {eval_time: 25m, alertname: PlacedActorRestarts, exp_alerts: []}

  - name: a worker that fails briefly, and one that panics once
    interval: 1m
    input_series:
      - {series: 'placed_worker_failing{instance="a",worker="event-stream"}', values: "0 1x5 0x60"}
      - {series: 'placed_worker_panics_total{instance="a",worker="rankings"}', values: "0 1x60"}
    alert_rule_test:
      - eval_time: 15m
        alertname: PlacedWorkerFailing
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, worker: rankings}
            exp_annotations: {summary: the background worker rankings of a fails}

  - name: a limit that turns people away, and a session that sends too much
    interval: 15s
    input_series:
      - {series: 'placed_turned_away_total{instance="a",limit="connections_per_address"}', values: "0x20 0+5x40"}
      - {series: 'placed_turned_away_total{instance="a",limit="messages_per_second"}', values: "0+5x60"}
    alert_rule_test:
      - {eval_time: 5m, alertname: PlacedTurnedAway, exp_alerts: []}
      - eval_time: 10m
        alertname: PlacedTurnedAway
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, limit: connections_per_address}
            exp_annotations: {summary: the limit connections_per_address of a turns people away}

  - name: three rolling restarts within seven minutes, and then a resize, raise no alert
    interval: 15s
    input_series:
      - {series: 'up{job="placed",instance="b"}', values: "1x8 0 0 1x6 0 0 1x6 0 0 1x70"}
      - series: 'process_start_time_seconds{job="placed",instance="b"}'
        values: "0x8 stale _ 160x6 stale _ 295x6 stale _ 430x70"
      - {series: 'placed_cluster_view_changes_total{job="placed",instance="a"}', values: "3x8 3+2x28 59x70"}
      - {series: 'placed_cluster_lost_members_total{job="placed",instance="a"}', values: "0x100"}
      - {series: 'placed_partition_reloads_total{job="placed",instance="a"}', values: "0x8 0+20x28 560x8 800x70"}
      - series: 'placed_warnings{job="placed",instance="a"}'
        values: "0x8 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 0x70"
      - series: 'placed_worker_failing{job="placed",instance="a",worker="rankings"}'
        values: "0x8 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 0x70"
      - series: 'placed_cluster_members{job="placed",instance="a"}'
        values: "3x8 2 3 2 3 2 3 2 3 2 3 2 3 2 3 2 3 2 3 3x70"
      - series: 'placed_cluster_members{job="placed",instance="b"}'
        values: "3x9 2 3 2 3 2 3 2 3 2 3 2 3 2 3 2 3 2 3 3x70"
      - series: 'placed_cluster_refused_total{job="placed",instance="a",what="handshake"}'
        values: "0x8 0+1x28 28x70"
      - {series: 'placed_build_info{job="placed",instance="a",version="1"}', values: "1x36 stale"}
      - {series: 'placed_build_info{job="placed",instance="b",version="2"}', values: "_x10 1x100"}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[25m])', eval_time: 25m, exp_samples: []}

  - name: one burst of trouble, one crash and two pauses raise no alert
    interval: 15s
    input_series:
      - series: 'placed_placements_total{job="placed",instance="a",result="loading"}'
        values: "0x8 0+9000x3 27000x80"
      - {series: 'placed_store_errors_total{job="placed",instance="a"}', values: "0x8 0+9000x3 27000x80"}
      - {series: 'placed_store_commits_total{job="placed",instance="a",outcome="unknown"}', values: "0x90"}
      - series: 'placed_cluster_dropped_total{job="placed",instance="a",reason="full"}'
        values: "0x8 0+9000x3 27000x80"
      - series: 'placed_cluster_refused_total{job="placed",instance="a",what="gossip"}'
        values: "0x8 0+9000x3 27000x80"
      - series: 'placed_ws_bad_messages_total{job="placed",instance="a",reason="flood"}'
        values: "0x8 0+9000x3 27000x80"
      - series: 'placed_fanout_round_seconds_bucket{job="placed",instance="a",le="1"}'
        values: "0x8 0+9000x3 27000x80"
      - series: 'placed_fanout_round_seconds_bucket{job="placed",instance="a",le="+Inf"}'
        values: "0x8 0+9000x3 27000x80"
      - series: 'placed_store_operation_duration_seconds_bucket{job="placed",instance="a",le="1"}'
        values: "0x8 0+9000x3 27000x80"
      - series: 'placed_store_operation_duration_seconds_bucket{job="placed",instance="a",le="+Inf"}'
        values: "0x8 0+9000x3 27000x80"
      - {series: 'placed_partition_reloads_total{job="placed",instance="a"}', values: "0x8 0+9000x3 27000x80"}
      - {series: 'placed_cluster_lost_members_total{job="placed",instance="a"}', values: "0x8 1x80"}
      - {series: 'placed_faulty_machines{job="placed",instance="a",fault="gone"}', values: "0x8 1 1 0x80"}
      - {series: 'placed_warnings{job="placed",instance="a"}', values: "0x8 1 0x80"}
      - {series: 'placed_cluster_pauses_total{job="placed",instance="a"}', values: "1x8 2x8 3x70"}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[25m])', eval_time: 25m, exp_samples: []}

  - name: trouble that lasts
    interval: 15s
    input_series:
      - {series: 'placed_store_errors_total{job="placed",instance="a"}', values: "0+450x80"}
      - {series: 'placed_store_commits_total{job="placed",instance="a",outcome="unknown"}', values: "0x80"}
      - {series: 'placed_cluster_dropped_total{job="placed",instance="a",reason="full"}', values: "0+450x80"}
      - {series: 'placed_cluster_refused_total{job="placed",instance="a",what="gossip"}', values: "0+450x80"}
      - {series: 'placed_ws_bad_messages_total{job="placed",instance="a",reason="flood"}', values: "0+450x80"}
      - {series: 'placed_fanout_round_seconds_bucket{job="placed",instance="a",le="1"}', values: "0+450x80"}
      - {series: 'placed_fanout_round_seconds_bucket{job="placed",instance="a",le="+Inf"}', values: "0+450x80"}
      - {series: 'placed_cluster_pauses_total{job="placed",instance="a"}', values: "0x4 1 2 3x70"}
    alert_rule_test:
      - eval_time: 4m
        alertname: PlacedStoreErrors
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations: {summary: "requests of a to the store fail"}
      - eval_time: 4m
        alertname: PlacedMessagesDropped
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations: {summary: "a drops messages: another node does not keep up"}
      - eval_time: 4m
        alertname: PlacedNodePauses
        exp_alerts:
          - exp_labels: {severity: ticket, job: placed, instance: a}
            exp_annotations: {summary: "a keeps pausing"}
      - eval_time: 8m
        alertname: PlacedFanoutSlow
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations: {summary: "a needs 990ms to hand a frame to its sessions"}
      - eval_time: 8m
        alertname: PlacedAbuse
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations: {summary: "30 invalid messages a second reach a"}
      - eval_time: 16m
        alertname: PlacedStrangers
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, what: gossip}
            exp_annotations: {summary: "a refuses contacts from outside the cluster (gossip)"}

  - name: a duel of a member and a node outside the cluster, and the handovers of a long rolling restart
    interval: 1m
    input_series:
      - {series: 'placed_partition_reloads_total{job="placed",instance="a"}', values: "0+3x20"}
      - {series: 'placed_cluster_view_changes_total{job="placed",instance="a"}', values: "3x20"}
      - {series: 'placed_partition_reloads_total{job="placed",instance="b"}', values: "0+3x20"}
      - {series: 'placed_partition_reloads_total{job="placed",instance="c"}', values: "0+50x20"}
      - {series: 'placed_cluster_view_changes_total{job="placed",instance="c"}', values: "0+4x20"}
    alert_rule_test:
      - eval_time: 15m
        alertname: PlacedOwnersDuel
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations: {summary: "a keeps losing partitions to another node"}
          - exp_labels: {severity: ticket, instance: b}
            exp_annotations: {summary: "b keeps losing partitions to another node"}

  - name: a member that vanishes every three minutes, and a node that restarts every minute
    interval: 1m
    input_series:
      - series: 'placed_cluster_lost_members_total{job="placed",instance="a"}'
        values: "0 1x2 2x2 3x2 4x2 5x2 6x2 7x2"
      - {series: 'process_start_time_seconds{job="placed",instance="b"}', values: "0+60x20"}
    alert_rule_test:
      - {eval_time: 9m, alertname: PlacedViewUnstable, exp_alerts: []}
      - eval_time: 18m
        alertname: PlacedViewUnstable
        exp_alerts:
          - exp_labels: {severity: ticket, job: placed, instance: a}
            exp_annotations: {summary: "members come and go for a, or it keeps restarting"}
          - exp_labels: {severity: ticket, job: placed, instance: b}
            exp_annotations: {summary: "members come and go for b, or it keeps restarting"}

  - name: a machine whose fault alternates, with scrapes that show none
    interval: 15s
    input_series:
      - {series: 'placed_faulty_machines{job="placed",instance="a",fault="gone"}', values: "1 1 0 0 0 1 1 0 0 0x20"}
      - series: 'placed_faulty_machines{job="placed",instance="a",fault="unstable"}'
        values: "0 0 0 1 1 0 0 0 1 0x20"
      - {series: 'placed_faulty_machines{job="placed",instance="b",fault="cut"}', values: "1 1 0 1 1 1 1 0 1 0x20"}
    alert_rule_test:
      - {eval_time: 1m45s, alertname: PlacedMachineFaulty, exp_alerts: []}
      - eval_time: 2m
        alertname: PlacedMachineFaulty
        exp_alerts:
          - exp_labels: {severity: page, job: placed}
            exp_annotations: {summary: "a machine is faulty: placed ctl cluster status names it"}
      - {eval_time: 4m, alertname: PlacedMachineFaulty, exp_alerts: []}

  - name: a warning of one minute, and a brief one that returns every ten minutes
    interval: 15s
    input_series:
      - {series: 'placed_warnings{job="placed",instance="a"}', values: "0 1x3 0x120"}
      - {series: 'placed_warnings{job="placed",instance="b"}', values: "0 1 0x38 1 0x38 1 0x38"}
    alert_rule_test:
      - eval_time: 2m
        alertname: PlacedWarning
        exp_alerts:
          - exp_labels: {severity: ticket, job: placed, instance: a}
            exp_annotations: {summary: "a has warned: see placed ctl status, or its log"}
      - eval_time: 21m
        alertname: PlacedWarning
        exp_alerts:
          - exp_labels: {severity: ticket, job: placed, instance: b}
            exp_annotations: {summary: "b has warned: see placed ctl status, or its log"}

  - name: a warning of five minutes while nodes restart
    interval: 15s
    input_series:
      - {series: 'placed_warnings{job="placed",instance="a"}', values: "0 1x19 0x20"}
      - {series: 'placed_cluster_view_changes_total{job="placed",instance="a"}', values: "0+1x40"}
    alert_rule_test:
      - {eval_time: 2m, alertname: PlacedWarning, exp_alerts: []}
      - eval_time: 4m
        alertname: PlacedWarning
        exp_alerts:
          - exp_labels: {severity: ticket, job: placed, instance: a}
            exp_annotations: {summary: "a has warned: see placed ctl status, or its log"}

  - name: a node that keeps the old version, even after a restart
    interval: 1m
    input_series:
      - {series: 'placed_build_info{job="placed",instance="a",version="1"}', values: "1x30 stale 1x40"}
      - {series: 'placed_build_info{job="placed",instance="b",version="2"}', values: "1x70"}
      - {series: 'placed_build_info{job="placed",instance="c",version="2"}', values: "1x70"}
    alert_rule_test:
      - {eval_time: 59m, alertname: PlacedVersionsDiffer, exp_alerts: []}
      - eval_time: 61m
        alertname: PlacedVersionsDiffer
        exp_alerts:
          - exp_labels: {severity: ticket, job: placed}
            exp_annotations: {summary: "the nodes run 2 different versions"}

  - name: a backup on the board's disk, a scheduled one that fails, and a single failed round
    interval: 1m
    input_series:
      - {series: 'placed_backup_warnings{instance="a"}', values: "1x10"}
      - {series: 'placed_backup_warnings{instance="b"}', values: "0x10"}
      - {series: 'placed_worker_failing{instance="b",worker="backups"}', values: "1x10"}
      - {series: 'placed_worker_failing{instance="d",worker="cluster-backup"}', values: "1x10"}
      - {series: 'placed_worker_failing{instance="c",worker="continuous-backup"}', values: "1 0x9"}
      - {series: 'placed_worker_failing{instance="c",worker="rankings"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 5m
        alertname: PlacedBackupWarning
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations: {summary: "a warns about its backup: see placed ctl status"}
          - exp_labels: {severity: ticket, instance: b}
            exp_annotations: {summary: "b warns about its backup: see placed ctl status"}
          - exp_labels: {severity: ticket, instance: d}
            exp_annotations: {summary: "d warns about its backup: see placed ctl status"}
