# Alerts for hosts that stay in maintenance or cannot be evacuated. Copy this file to a folder in rule_files of Prometheus.
groups:
  - name: trunkline-maintenance
    rules:
      - alert: TrunklineMaintenanceForgotten
        # Hosts in standby also count as in maintenance, so they are subtracted.
        expr: trunkline_hosts_by_maintenance{state="in"} - ignoring (state, phase) group_left trunkline_hosts_by_standby{phase="asleep"} > 0
        for: 8h
        annotations:
          summary: "{{ $value }} hosts have been in maintenance for 8 hours. To end it: trunkline host maintenance exit HOST"
      - alert: TrunklineEvacuationSlow
        expr: trunkline_hosts_by_maintenance{state="entering"} > 0
        for: 1h
        annotations:
          summary: "{{ $value }} hosts are not empty after an hour. For the reason: trunkline host maintenance show HOST"
