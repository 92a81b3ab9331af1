states:
  - at: 09:15
    vms: { large: grace, erp: ada, lake: edsger }
    vmCounts: { grace: 1 }
    migrations: 1
  - vms: { large: edsger, lake: null }
    vmCounts: { grace: 0 }
    hosts: { grace: maintenance }
    migrations: 2
neverTargets: [grace]
