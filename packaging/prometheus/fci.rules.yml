# Alerts for FCI; see docs/metrics.md. The scrape job's name must begin with "fci". Give each cluster its own job, or its
# own "cluster" label.
#
# Every node reports its view of the cluster state. Rules about that state ignore stale views and merge the others, so
# that one fault raises one alert. Only one node counts each failover, so those counters are summed.
groups:
  - name: fci
    rules:
      - alert: FciNoQuorum
        expr: max by (job, cluster) (fci_quorum) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node that answers has a quorum, so all groups are suspended or stopped."
          runbook: docs/troubleshooting.md#fcinoquorum

      - alert: FciClusterUnreachable
        expr: max by (job, cluster) (up{job=~"fci.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node answers scrapes, so the state of the cluster is unknown."
          runbook: docs/troubleshooting.md#fciclusterunreachable

      - alert: FciStateStale
        expr: min by (job, cluster) (fci_state_stale) == 1 and max by (job, cluster) (fci_quorum) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "There is a quorum, but no node that answers has the current state, so alerts about nodes and groups cannot fire."
          runbook: docs/troubleshooting.md#fcistatestale

      - alert: FciNodeUnreachable
        expr: up{job=~"fci.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes."
          runbook: docs/troubleshooting.md#fcinodeunreachable

      - alert: FciNodeDown
        expr: max by (job, cluster, node) (fci_node_up and on (job, instance) fci_state_stale == 0) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is down."
          runbook: docs/troubleshooting.md#fcinodedown

      - alert: FciQuorumAtRisk
        expr: |
          max by (job, cluster) (fci_voter_failures_tolerated and on (job, instance) fci_state_stale == 0) == 0
          and max by (job, cluster) (fci_voters and on (job, instance) fci_state_stale == 0) >= 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one more voter would stop all groups, or those under a refused lease."
          runbook: docs/troubleshooting.md#fciquorumatrisk

      # Only the leader may know of it.
      - alert: FciRuleFailed
        expr: max by (job, cluster) (fci_health_problems{code="RULE_FAILED"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "The leader has rejected a command because of a bug in FCI, which can hold up a failover."
          runbook: docs/troubleshooting.md#fcirulefailed

      # The problems of `fci status` that no other alert covers.
      - alert: FciProblem
        expr: |
          min by (job, cluster, code, severity) (
            fci_health_problems{code=~"ADDRESS_CONFLICT|DUPLICATE_NODE|NETWORK_PATH_FAILED|DRAIN_FAILED|REBOOT_PENDING|VOTER_CHANGE|GROUP_STOPPED_BY_APPLY|GROUP_UNREACHABLE|CRASH_LOOP|RESOURCE_EXITED|UPDATE_FAILED|PROBE_FINDING|LOG_CONTRADICTED|COMMITS_LOST|WRITES_REFUSED|COPY_REFUSES_FCI|ARCHIVE_FAILING|ARCHIVE_GAP|STRANDED_SLOT|SLOT_LOST|SLOT_NOT_READY|ACCESS_RULES_DIFFER|COLLATION_DIFFERS|REPLICATION_LOGIN_FAILS|DAMAGED_PAGES|SETTINGS_NOT_APPLIED|PRIMARY_NOT_CLONEABLE|LEASE_REFUSED|FENCING_REQUIRED|LISTEN_QUEUE_STUCK|CONNECTIONS_EXHAUSTED|CANNOT_RESTART|REPLAY_BACKLOG|VOLUME_NEARLY_FULL"}
            and on (job, instance) fci_state_stale == 0) > 0
        for: 2m
        annotations:
          summary: "The cluster has a problem with the code {{ $labels.code }}."
          runbook: docs/troubleshooting.md#fciproblem

      - alert: FciNodeWarning
        expr: min by (job, cluster, node) (fci_node_warnings and on (job, instance) fci_state_stale == 0) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} reports a problem."
          runbook: docs/troubleshooting.md#fcinodewarning

      - alert: FciNodeLeftPaused
        expr: min by (job, cluster, node) ((fci_node_paused + fci_node_maintenance) and on (job, instance) fci_state_stale == 0) > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} has been closed to new groups or in maintenance for a day."
          runbook: docs/troubleshooting.md#fcinodeleftpaused

      - alert: FciGroupDown
        expr: max by (job, cluster, group) (fci_group_up and on (job, instance) fci_state_stale == 0) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Group {{ $labels.group }} should be online and is not."
          runbook: docs/troubleshooting.md#fcigroupdown

      - alert: FciNoStandby
        expr: max by (job, cluster, group) (fci_group_standby_nodes and on (job, instance) fci_state_stale == 0) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "No node could take over group {{ $labels.group }}."
          runbook: docs/troubleshooting.md#fcinostandby

      - alert: FciCommitsWait
        expr: min by (job, cluster, group) (fci_group_commits_waiting and on (job, instance) fci_state_stale == 0) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Commits of group {{ $labels.group }} wait, because too few copies acknowledge them."
          runbook: docs/troubleshooting.md#fcicommitswait

      - alert: FciCopyIncomplete
        expr: max by (job, cluster, group, copy) (fci_copy_complete and on (job, instance) fci_state_stale == 0) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is stopped, behind or impaired on {{ $labels.copy }}."
          runbook: docs/troubleshooting.md#fcicopyincomplete

      - alert: FciRequirementFailed
        expr: min by (job, cluster, group) (fci_group_requirement_owner_failing and on (job, instance) fci_state_stale == 0) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Group {{ $labels.group }} stays on a node that fails one of its requirements."
          runbook: docs/troubleshooting.md#fcirequirementfailed

      - alert: FciResourceFailed
        expr: min by (job, cluster, group) (fci_group_failed_resources and on (job, instance) fci_state_stale == 0) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A resource of group {{ $labels.group }} has failed or cannot be stopped."
          runbook: docs/troubleshooting.md#fciresourcefailed

      - alert: FciGroupLeftInMaintenance
        expr: min by (job, cluster, group) (fci_group_maintenance and on (job, instance) fci_state_stale == 0) > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} has been in maintenance for a day."
          runbook: docs/troubleshooting.md#fcigroupleftinmaintenance

      - alert: FciFailover
        expr: sum by (job, cluster, group) (increase(fci_group_failovers_total[10m])) > 0
        labels: {severity: info}
        annotations:
          summary: "Group {{ $labels.group }} failed over in the last 10 minutes."
          runbook: docs/troubleshooting.md#fcifailover

      - alert: FciGroupFlapping
        expr: round(sum by (job, cluster, group) (increase(fci_group_failovers_total[1h]))) > 3
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} failed over more than 3 times in an hour."
          runbook: docs/troubleshooting.md#fcigroupflapping

      - alert: FciLeaseMarginLow
        expr: round(increase(fci_lease_near_misses_total[15m])) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repeatedly come close to losing its lease."
          runbook: docs/troubleshooting.md#fcileasemarginlow

      - alert: FciFrequentElections
        expr: max by (job, cluster) (changes((fci_raft_term and on (job, instance) fci_state_stale == 0)[15m:15s])) > 3
        labels: {severity: warning}
        annotations:
          summary: "The cluster held more than 3 elections in 15 minutes."
          runbook: docs/troubleshooting.md#fcifrequentelections

      - alert: FciSlowDisk
        expr: rate(fci_raft_fsync_duration_seconds_sum[15m]) / rate(fci_raft_fsync_duration_seconds_count[15m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Syncing the Raft log takes over 100 ms on {{ $labels.instance }}."
          runbook: docs/troubleshooting.md#fcislowdisk

      - alert: FciQuotaNearlyFull
        expr: max by (job, cluster, limit) (fci_quota_used_ratio and on (job, instance) fci_state_stale == 0) >= 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group definitions use 80 % of the limit on {{ $labels.limit }}."
          runbook: docs/troubleshooting.md#fciquotanearlyfull

      - alert: FciCertificateExpiring
        expr: fci_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within 30 days."
          runbook: docs/troubleshooting.md#fcicertificateexpiring

      # A user that is added for some hours expires before this fires.
      - alert: FciUserExpiring
        expr: |
          max by (job, cluster, user) (fci_user_expiry_timestamp_seconds and on (job, instance) fci_state_stale == 0)
            - time() > 0 < 30 * 86400
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "User {{ $labels.user }} expires within 30 days."
          runbook: docs/troubleshooting.md#fciuserexpiring

      - alert: FciAuditLogStalled
        expr: fci_audit_delay_seconds > 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log."
          runbook: docs/troubleshooting.md#fciauditlogstalled

      - alert: FciFencingDeviceFailed
        expr: max by (job, cluster, node, device) (fci_fencing_device_ok and on (job, instance) fci_state_stale == 0) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Fencing device {{ $labels.device }} of node {{ $labels.node }} fails its test."
          runbook: docs/troubleshooting.md#fcifencingdevicefailed

      - alert: FciFencingStuck
        expr: min by (job, cluster, node) (fci_fencing_pending and on (job, instance) fci_state_stale == 0) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} could not be fenced for 2 minutes."
          runbook: docs/troubleshooting.md#fcifencingstuck

      - alert: FciNotificationsFailing
        expr: min by (job, cluster, target) (fci_notification_failing and on (job, instance) fci_state_stale == 0) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Notifications to {{ $labels.target }} are failing."
          runbook: docs/troubleshooting.md#fcinotificationsfailing

      - alert: FciVersionSkew
        expr: count by (job, cluster) (count by (job, cluster, version) (fci_build_info)) > 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The nodes have run different versions for a day."
          runbook: docs/troubleshooting.md#fciversionskew
