# Test of maintenance-alert.yaml. To run it: promtool test rules maintenance-alert.test.yaml
rule_files: [maintenance-alert.yaml]
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series:
      # The host is in maintenance from 1:00 until the end of the test.
      - series: trunkline_hosts_by_maintenance{state="in"}
        values: 0x11 1x120
      - series: trunkline_hosts_by_standby{phase="asleep"}
        values: 0x132
      # The evacuation takes half an hour.
      - series: trunkline_hosts_by_maintenance{state="entering"}
        values: 0x5 1x5 0x120
    alert_rule_test:
      - alertname: TrunklineMaintenanceForgotten
        eval_time: 8h55m
        exp_alerts: []
      - alertname: TrunklineMaintenanceForgotten
        eval_time: 9h
        exp_alerts:
          - exp_labels: { state: in }
            exp_annotations:
              summary: "1 hosts have been in maintenance for 8 hours. To end it: trunkline host maintenance exit HOST"
      - alertname: TrunklineEvacuationSlow
        eval_time: 55m
        exp_alerts: []
  - interval: 5m
    input_series:
      - series: trunkline_hosts_by_maintenance{state="entering"}
        values: 2x20
    alert_rule_test:
      - alertname: TrunklineEvacuationSlow
        eval_time: 1h
        exp_alerts:
          - exp_labels: { state: entering }
            exp_annotations:
              summary: "2 hosts are not empty after an hour. For the reason: trunkline host maintenance show HOST"
  - interval: 5m
    input_series:
      # Two hosts are in standby all the time. A third host is in maintenance from 1:00.
      - series: trunkline_hosts_by_maintenance{state="in"}
        values: 2x11 3x120
      - series: trunkline_hosts_by_standby{phase="asleep"}
        values: 2x132
    alert_rule_test:
      - alertname: TrunklineMaintenanceForgotten
        eval_time: 8h55m
        exp_alerts: []
      - alertname: TrunklineMaintenanceForgotten
        eval_time: 9h
        exp_alerts:
          - exp_labels: { state: in }
            exp_annotations:
              summary: "1 hosts have been in maintenance for 8 hours. To end it: trunkline host maintenance exit HOST"
