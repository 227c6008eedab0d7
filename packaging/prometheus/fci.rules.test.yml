# Run with: promtool test rules fci.rules.test.yml
rule_files: [fci.rules.yml]
evaluation_interval: 1m
tests:
  - name: one isolated node is no quorum loss
    interval: 1m
    input_series:
      - {series: 'fci_quorum{job="fci", instance="a"}', values: 0x10}
      - {series: 'fci_quorum{job="fci", instance="b"}', values: 1x4 0x5}
    alert_rule_test:
      - {alertname: FciNoQuorum, eval_time: 4m}
      - alertname: FciNoQuorum
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical}
            exp_annotations:
              summary: No node that answers has a quorum, so all groups are suspended or stopped.
              runbook: docs/troubleshooting.md#fcinoquorum

  - name: clusters in one job are kept apart
    interval: 1m
    input_series:
      - {series: 'fci_quorum{job="fci", instance="a", cluster="east"}', values: 0x5}
      - {series: 'fci_quorum{job="fci", instance="b", cluster="west"}', values: 1x5}
    alert_rule_test:
      - alertname: FciNoQuorum
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, cluster: east}
            exp_annotations:
              summary: No node that answers has a quorum, so all groups are suspended or stopped.
              runbook: docs/troubleshooting.md#fcinoquorum

  - name: failed scrapes
    interval: 1m
    input_series:
      - {series: 'up{job="fci", instance="a"}', values: 0x10}
      - {series: 'up{job="fci", instance="b"}', values: 1x6 0x3}
      - {series: 'up{job="other", instance="x"}', values: 0x10}
    alert_rule_test:
      - {alertname: FciNodeUnreachable, eval_time: 4m}
      - {alertname: FciClusterUnreachable, eval_time: 6m}
      - alertname: FciNodeUnreachable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, instance: a}
            exp_annotations:
              summary: a does not answer scrapes.
              runbook: docs/troubleshooting.md#fcinodeunreachable
      - alertname: FciClusterUnreachable
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical}
            exp_annotations:
              summary: No node answers scrapes, so the state of the cluster is unknown.
              runbook: docs/troubleshooting.md#fciclusterunreachable

  - name: a lost node raises one alert, although its own stale view shows all as well
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_state_stale{job="fci", instance="b"}', values: 0x30}
      - {series: 'fci_state_stale{job="fci", instance="c"}', values: 0 0 1x28}
      - {series: 'fci_node_up{job="fci", instance="a", node="c"}', values: 1 1 0x28}
      - {series: 'fci_node_up{job="fci", instance="b", node="c"}', values: 1 1 0x28}
      - {series: 'fci_node_up{job="fci", instance="c", node="c"}', values: 1x30}
      - {series: 'fci_group_standby_nodes{job="fci", instance="a", group="sql"}', values: 1 1 0x28}
      - {series: 'fci_group_standby_nodes{job="fci", instance="b", group="sql"}', values: 1 1 0x28}
      - {series: 'fci_group_standby_nodes{job="fci", instance="c", group="sql"}', values: 1x30}
      - {series: 'fci_voter_failures_tolerated{job="fci", instance="a"}', values: 1 1 0x28}
      - {series: 'fci_voter_failures_tolerated{job="fci", instance="b"}', values: 1 1 0x28}
      - {series: 'fci_voter_failures_tolerated{job="fci", instance="c"}', values: 1x30}
      - {series: 'fci_voters{job="fci", instance="a"}', values: 3x30}
    alert_rule_test:
      - {alertname: FciNodeDown, eval_time: 2m}
      - {alertname: FciNoStandby, eval_time: 3m}
      - {alertname: FciQuorumAtRisk, eval_time: 6m}
      - alertname: FciNodeDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, node: c}
            exp_annotations:
              summary: Node c is down.
              runbook: docs/troubleshooting.md#fcinodedown
      - alertname: FciNoStandby
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, group: sql}
            exp_annotations:
              summary: No node could take over group sql.
              runbook: docs/troubleshooting.md#fcinostandby
      - alertname: FciQuorumAtRisk
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning}
            exp_annotations:
              summary: The loss of one more voter would stop all groups, or those under a refused lease.
              runbook: docs/troubleshooting.md#fciquorumatrisk

  - name: a failing owner raises an alert only if the group stays there
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x10}
      - {series: 'fci_state_stale{job="fci", instance="b"}', values: 1x10}
      - {series: 'fci_group_requirement_owner_failing{job="fci", instance="a", group="web"}', values: 0 1 0 1 1 0x5}
      - {series: 'fci_group_requirement_owner_failing{job="fci", instance="b", group="web"}', values: 0x10}
    alert_rule_test:
      - {alertname: FciRequirementFailed, eval_time: 2m}
      - alertname: FciRequirementFailed
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, group: web}
            exp_annotations:
              summary: Group web stays on a node that fails one of its requirements.
              runbook: docs/troubleshooting.md#fcirequirementfailed
      - {alertname: FciRequirementFailed, eval_time: 5m}

  - name: a stale view raises nothing
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 1x30}
      - {series: 'fci_node_up{job="fci", instance="a", node="b"}', values: 0x30}
      - {series: 'fci_group_up{job="fci", instance="a", group="sql"}', values: 0x30}
      - {series: 'fci_group_standby_nodes{job="fci", instance="a", group="sql"}', values: 0x30}
    alert_rule_test:
      - {alertname: FciNodeDown, eval_time: 20m}
      - {alertname: FciGroupDown, eval_time: 20m}
      - {alertname: FciNoStandby, eval_time: 20m}

  - name: only stale views, with a quorum and then without
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 1x20}
      - {series: 'fci_state_stale{job="fci", instance="b"}', values: 0x4 1x15}
      - {series: 'fci_quorum{job="fci", instance="a"}', values: 0x20}
      - {series: 'fci_quorum{job="fci", instance="b"}', values: 1x9 0x10}
    alert_rule_test:
      - {alertname: FciStateStale, eval_time: 4m}
      - {alertname: FciStateStale, eval_time: 6m}
      - alertname: FciStateStale
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical}
            exp_annotations:
              summary: There is a quorum, but no node that answers has the current state, so alerts about nodes and groups cannot fire.
              runbook: docs/troubleshooting.md#fcistatestale
      - {alertname: FciStateStale, eval_time: 15m}

  - name: a single voter never tolerates a failure
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_voters{job="fci", instance="a"}', values: 1x30}
      - {series: 'fci_voter_failures_tolerated{job="fci", instance="a"}', values: 0x30}
    alert_rule_test:
      - {alertname: FciQuorumAtRisk, eval_time: 20m}

  - name: two voters leave each group without a standby
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_voters{job="fci", instance="a"}', values: 2x30}
      - {series: 'fci_voter_failures_tolerated{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_group_standby_nodes{job="fci", instance="a", group="sql"}', values: 0x30}
      - {series: 'fci_group_standby_nodes{job="fci", instance="a", group="web"}', values: 0x30}
    alert_rule_test:
      - alertname: FciQuorumAtRisk
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning}
            exp_annotations:
              summary: The loss of one more voter would stop all groups, or those under a refused lease.
              runbook: docs/troubleshooting.md#fciquorumatrisk
      - alertname: FciNoStandby
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, group: sql}
            exp_annotations:
              summary: No node could take over group sql.
              runbook: docs/troubleshooting.md#fcinostandby
          - exp_labels: {job: fci, severity: warning, group: web}
            exp_annotations:
              summary: No node could take over group web.
              runbook: docs/troubleshooting.md#fcinostandby

  - name: a failed rule that only the leader reports
    interval: 1m
    input_series:
      - {series: 'fci_health_problems{job="fci", instance="a", code="RULE_FAILED", severity="critical"}', values: 1 1 0}
      - {series: 'fci_health_problems{job="fci", instance="b", code="RULE_FAILED", severity="critical"}', values: 0x2}
    alert_rule_test:
      - alertname: FciRuleFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical}
            exp_annotations:
              summary: The leader has rejected a command because of a bug in FCI, which can hold up a failover.
              runbook: docs/troubleshooting.md#fcirulefailed
      - {alertname: FciRuleFailed, eval_time: 2m}

  - name: a problem without an alert of its own keeps its severity
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x10}
      - {series: 'fci_health_problems{job="fci", instance="a", code="ADDRESS_CONFLICT", severity="critical"}', values: 1x5 0x5}
      - {series: 'fci_health_problems{job="fci", instance="a", code="NODE_DOWN", severity="warning"}', values: 1x10}
    alert_rule_test:
      - alertname: FciProblem
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, code: ADDRESS_CONFLICT}
            exp_annotations:
              summary: The cluster has a problem with the code ADDRESS_CONFLICT.
              runbook: docs/troubleshooting.md#fciproblem
      - {alertname: FciProblem, eval_time: 7m}

  - name: a primary that refuses writes while its group is online
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x5}
      - {series: 'fci_health_problems{job="fci", instance="a", code="WRITES_REFUSED", severity="critical"}', values: 1x5}
    alert_rule_test:
      - alertname: FciProblem
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, code: WRITES_REFUSED}
            exp_annotations:
              summary: The cluster has a problem with the code WRITES_REFUSED.
              runbook: docs/troubleshooting.md#fciproblem

  - name: a group that stays down, and its deletion
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_group_up{job="fci", instance="a", group="sql"}', values: 1 0 1 0x6 stale}
      - {series: 'fci_group_failed_resources{job="fci", instance="a", group="sql"}', values: _x3 1x6 stale}
    alert_rule_test:
      - {alertname: FciGroupDown, eval_time: 1m}
      - {alertname: FciResourceFailed, eval_time: 7m}
      - alertname: FciGroupDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, group: sql}
            exp_annotations:
              summary: Group sql should be online and is not.
              runbook: docs/troubleshooting.md#fcigroupdown
      - alertname: FciResourceFailed
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, group: sql}
            exp_annotations:
              summary: A resource of group sql has failed or cannot be stopped.
              runbook: docs/troubleshooting.md#fciresourcefailed
      - {alertname: FciGroupDown, eval_time: 11m}

  - name: a restart is no failover, and three failovers are no flapping
    interval: 1m
    input_series:
      - {series: 'fci_group_failovers_total{job="fci", instance="a", group="sql"}', values: 0 1x20 _x3 0x40}
      - {series: 'fci_group_failovers_total{job="fci", instance="b", group="sql"}', values: 0 0 1 2x60}
    alert_rule_test:
      - alertname: FciFailover
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: fci, severity: info, group: sql}
            exp_annotations:
              summary: Group sql failed over in the last 10 minutes.
              runbook: docs/troubleshooting.md#fcifailover
      - {alertname: FciFailover, eval_time: 28m}
      - {alertname: FciGroupFlapping, eval_time: 4m}
      - {alertname: FciGroupFlapping, eval_time: 40m}

  - name: failovers add up over nodes and restarts
    interval: 1m
    input_series:
      - {series: 'fci_group_failovers_total{job="fci", instance="a", group="sql"}', values: 0 1x9 _x3 0 1x30}
      - {series: 'fci_group_failovers_total{job="fci", instance="b", group="sql"}', values: 0x5 1x13 2x30}
    alert_rule_test:
      - {alertname: FciGroupFlapping, eval_time: 18m}
      - alertname: FciGroupFlapping
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, group: sql}
            exp_annotations:
              summary: Group sql failed over more than 3 times in an hour.
              runbook: docs/troubleshooting.md#fcigroupflapping

  - name: near misses
    interval: 1m
    input_series:
      - {series: 'fci_lease_near_misses_total{job="fci", instance="a"}', values: 0x10 1 2x5 3x20}
    alert_rule_test:
      - {alertname: FciLeaseMarginLow, eval_time: 17m}
      - alertname: FciLeaseMarginLow
        eval_time: 19m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, instance: a}
            exp_annotations:
              summary: a has repeatedly come close to losing its lease.
              runbook: docs/troubleshooting.md#fcileasemarginlow
      - {alertname: FciLeaseMarginLow, eval_time: 35m}

  - name: only the terms of nodes with a quorum are elections
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_raft_term{job="fci", instance="a"}', values: 1x10 2+1x10}
      - {series: 'fci_state_stale{job="fci", instance="b"}', values: 1x30}
      - {series: 'fci_raft_term{job="fci", instance="b"}', values: 1+1x30}
    alert_rule_test:
      - {alertname: FciFrequentElections, eval_time: 13m}
      - alertname: FciFrequentElections
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning}
            exp_annotations:
              summary: The cluster held more than 3 elections in 15 minutes.
              runbook: docs/troubleshooting.md#fcifrequentelections

  - name: a slow, a fast and an idle disk
    interval: 1m
    input_series:
      - {series: 'fci_raft_fsync_duration_seconds_sum{job="fci", instance="a"}', values: 0+2x30}
      - {series: 'fci_raft_fsync_duration_seconds_count{job="fci", instance="a"}', values: 0+10x30}
      - {series: 'fci_raft_fsync_duration_seconds_sum{job="fci", instance="b"}', values: 0+0.1x30}
      - {series: 'fci_raft_fsync_duration_seconds_count{job="fci", instance="b"}', values: 0+10x30}
      - {series: 'fci_raft_fsync_duration_seconds_sum{job="fci", instance="c"}', values: 5x30}
      - {series: 'fci_raft_fsync_duration_seconds_count{job="fci", instance="c"}', values: 1x30}
    alert_rule_test:
      - {alertname: FciSlowDisk, eval_time: 5m}
      - alertname: FciSlowDisk
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, instance: a}
            exp_annotations:
              summary: Syncing the Raft log takes over 100 ms on a.
              runbook: docs/troubleshooting.md#fcislowdisk

  - name: quota, certificates and warnings
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_quota_used_ratio{job="fci", instance="a", limit="bytes"}', values: 0.85x30}
      - {series: 'fci_quota_used_ratio{job="fci", instance="a", limit="groups"}', values: 0.79x30}
      - {series: 'fci_certificate_expiry_timestamp_seconds{job="fci", instance="a"}', values: 2500000x30}
      - {series: 'fci_certificate_expiry_timestamp_seconds{job="fci", instance="b"}', values: 2670000x30}
      - {series: 'fci_node_warnings{job="fci", instance="a", node="a"}', values: 0x30}
      - {series: 'fci_node_warnings{job="fci", instance="a", node="b"}', values: 2x30}
    alert_rule_test:
      - alertname: FciQuotaNearlyFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, limit: bytes}
            exp_annotations:
              summary: Group definitions use 80 % of the limit on bytes.
              runbook: docs/troubleshooting.md#fciquotanearlyfull
      - alertname: FciCertificateExpiring
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, instance: a}
            exp_annotations:
              summary: A certificate of a expires within 30 days.
              runbook: docs/troubleshooting.md#fcicertificateexpiring
      - {alertname: FciNodeWarning, eval_time: 14m}
      - alertname: FciNodeWarning
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, node: b}
            exp_annotations:
              summary: Node b reports a problem.
              runbook: docs/troubleshooting.md#fcinodewarning

  - name: users
    interval: 5m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x320}
      - {series: 'fci_user_expiry_timestamp_seconds{job="fci", instance="a", user="guest"}', values: 3600x320}
      - {series: 'fci_user_expiry_timestamp_seconds{job="fci", instance="a", user="soon"}', values: 2500000x320}
      - {series: 'fci_user_expiry_timestamp_seconds{job="fci", instance="a", user="later"}', values: 7000000x320}
    alert_rule_test:
      - {alertname: FciUserExpiring, eval_time: 30m}
      - alertname: FciUserExpiring
        eval_time: 25h
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, user: soon}
            exp_annotations:
              summary: User soon expires within 30 days.
              runbook: docs/troubleshooting.md#fciuserexpiring

  - name: audit log
    interval: 1m
    input_series:
      - {series: 'fci_audit_delay_seconds{job="fci", instance="a"}', values: 0.4x5}
      - {series: 'fci_audit_delay_seconds{job="fci", instance="b"}', values: 0+60x5}
    alert_rule_test:
      - alertname: FciAuditLogStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, instance: b}
            exp_annotations:
              summary: b cannot write its audit log.
              runbook: docs/troubleshooting.md#fciauditlogstalled

  - name: fencing
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x30}
      - {series: 'fci_fencing_device_ok{job="fci", instance="a", node="b", device="ipmi"}', values: 0x30}
      - {series: 'fci_fencing_device_ok{job="fci", instance="a", node="b", device="pdu"}', values: 1x30}
      - {series: 'fci_fencing_pending{job="fci", instance="a", node="b"}', values: 0 1 0 1x10}
    alert_rule_test:
      - {alertname: FciFencingStuck, eval_time: 4m}
      - alertname: FciFencingStuck
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, node: b}
            exp_annotations:
              summary: Node b could not be fenced for 2 minutes.
              runbook: docs/troubleshooting.md#fcifencingstuck
      - {alertname: FciFencingDeviceFailed, eval_time: 9m}
      - alertname: FciFencingDeviceFailed
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, node: b, device: ipmi}
            exp_annotations:
              summary: Fencing device ipmi of node b fails its test.
              runbook: docs/troubleshooting.md#fcifencingdevicefailed

  - name: a notification target fails and recovers, and a stale view is ignored
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x20}
      - {series: 'fci_state_stale{job="fci", instance="b"}', values: 1x20}
      - {series: 'fci_notification_failing{job="fci", instance="a", target="pager"}', values: 1x9 0x10}
      - {series: 'fci_notification_failing{job="fci", instance="b", target="pager"}', values: 0x20}
      - {series: 'fci_notification_failing{job="fci", instance="a", target="chat"}', values: 0x20}
      - {series: 'fci_notification_failing{job="fci", instance="b", target="chat"}', values: 1x20}
    alert_rule_test:
      - {alertname: FciNotificationsFailing, eval_time: 4m}
      - alertname: FciNotificationsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, target: pager}
            exp_annotations:
              summary: Notifications to pager are failing.
              runbook: docs/troubleshooting.md#fcinotificationsfailing
      - {alertname: FciNotificationsFailing, eval_time: 11m}

  - name: work that was left unfinished for a day
    interval: 4m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x400}
      - {series: 'fci_node_paused{job="fci", instance="a", node="a"}', values: 0x400}
      - {series: 'fci_node_maintenance{job="fci", instance="a", node="a"}', values: 0x400}
      - {series: 'fci_node_paused{job="fci", instance="a", node="b"}', values: 1x400}
      - {series: 'fci_node_maintenance{job="fci", instance="a", node="b"}', values: 0x400}
      - {series: 'fci_group_maintenance{job="fci", instance="a", group="sql"}', values: 1x400}
      - {series: 'fci_build_info{job="fci", instance="a", version="0.2.0"}', values: 1x400}
      - {series: 'fci_build_info{job="fci", instance="b", version="0.3.0"}', values: 1x400}
    alert_rule_test:
      - {alertname: FciNodeLeftPaused, eval_time: 23h}
      - {alertname: FciGroupLeftInMaintenance, eval_time: 23h}
      - {alertname: FciVersionSkew, eval_time: 23h}
      - alertname: FciNodeLeftPaused
        eval_time: 1441m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, node: b}
            exp_annotations:
              summary: Node b has been closed to new groups or in maintenance for a day.
              runbook: docs/troubleshooting.md#fcinodeleftpaused
      - alertname: FciGroupLeftInMaintenance
        eval_time: 1441m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, group: sql}
            exp_annotations:
              summary: Group sql has been in maintenance for a day.
              runbook: docs/troubleshooting.md#fcigroupleftinmaintenance
      - alertname: FciVersionSkew
        eval_time: 1441m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning}
            exp_annotations:
              summary: The nodes have run different versions for a day.
              runbook: docs/troubleshooting.md#fciversionskew

  - name: waiting commits raise an alert soon, and an incomplete copy after the time for a rejoin
    interval: 1m
    input_series:
      - {series: 'fci_state_stale{job="fci", instance="a"}', values: 0x20}
      - {series: 'fci_group_commits_waiting{job="fci", instance="a", group="db"}', values: 0 1x19}
      - {series: 'fci_copy_complete{job="fci", instance="a", group="db", copy="b"}', values: 1 0x19}
    alert_rule_test:
      - {alertname: FciCopyIncomplete, eval_time: 5m}
      - alertname: FciCommitsWait
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: fci, severity: critical, group: db}
            exp_annotations:
              summary: Commits of group db wait, because too few copies acknowledge them.
              runbook: docs/troubleshooting.md#fcicommitswait
      - alertname: FciCopyIncomplete
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: fci, severity: warning, group: db, copy: b}
            exp_annotations:
              summary: Group db is stopped, behind or impaired on b.
              runbook: docs/troubleshooting.md#fcicopyincomplete
