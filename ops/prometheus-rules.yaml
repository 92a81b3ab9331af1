# Prometheus alerts for problems that need an administrator. Copy this file to a folder in rule_files, as
# trunkline-rules.yaml.
groups:
  - name: trunkline
    rules:
      - alert: TrunklineDown
        expr: up{job="trunkline"} == 0
        for: 2m
        annotations:
          summary: The controller does not answer. Running migrations continue. The next start checks their results.
      - alert: TrunklineCriticalProblem
        expr: trunkline_problems{severity="critical",acknowledged="false"} > 0
        labels:
          severity: critical
        annotations:
          summary: "A VM is out of service, or may be: {{ $labels.kind }} {{ $labels.vm }} {{ $labels.host }}. For the fix: trunkline status"
      - alert: TrunklineProblem
        expr: trunkline_problems{severity="warning",acknowledged="false",kind!="network-missing"} > 0
        for: 15m
        annotations:
          summary: "A warning has lasted for 15 minutes: {{ $labels.kind }} {{ $labels.vm }} {{ $labels.host }}. For the fix: trunkline status"
      - alert: TrunklineNetworkMissing
        expr: trunkline_network_state{state="missing"} == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.network }} does not reach {{ $labels.host }}, so its VMs cannot run there. For the port: trunkline network check"
      - alert: TrunklineNotChecked
        expr: trunkline_verdict{state="not-checked",subject!="updates"} == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The state of {{ $labels.subject }} is unknown, so a problem may raise no alert. For the reason: trunkline status"
      - alert: TrunklineHostSilent
        expr: trunkline_hosts{reach="unreachable"} > 0
        for: 2m
        annotations:
          summary: "{{ $value }} hosts do not answer, so the state of their VMs is unknown. To list the hosts: trunkline host list"
      - alert: TrunklineExitStandbyError
        expr: trunkline_hosts_by_standby{phase="lost"} > 0
        annotations:
          summary: "{{ $value }} hosts did not wake from standby. Other hosts are woken instead. For the reason: trunkline standby explain"
      - alert: TrunklineMoveUnsettled
        expr: increase(trunkline_moves_total{outcome="unsettled"}[1h]) > 0
        annotations:
          summary: "The result of a migration is unknown, because a host does not answer. Make the host reachable again. To find it: trunkline migration list"
      - alert: TrunklineMovesFail
        expr: sum without (outcome) (increase(trunkline_moves_total{outcome="failed"}[1h])) > 2
        annotations:
          summary: "More than two migrations failed within an hour. For the reasons: trunkline migration list"
      - alert: TrunklineJournalFails
        expr: increase(trunkline_journal_failures_total[10m]) > 0
        annotations:
          summary: The journal cannot be written, so migrations cannot continue. Check the disk of the state folder.
      - alert: TrunklineBlind
        expr: time() - trunkline_snapshot_timestamp_seconds > 60
        for: 1m
        annotations:
          summary: The newest data about the cluster is more than a minute old.
