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
