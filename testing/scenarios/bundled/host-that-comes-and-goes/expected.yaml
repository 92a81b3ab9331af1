states:
  - at: 09:30
    hosts: { grace: open }
    migrations: 0
  - hosts: { grace: quarantine }
    vmCounts: { grace: 0 }
    migrations: 1
neverTargets: [grace]
