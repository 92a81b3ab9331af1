states:
  - at: 09:10
    migrations: 0
  - vms: { licences: ada }
    vmCounts: { ada: 1 }
    hosts: { ada: quarantine }
    migrations: 2
neverMoved: [licences]
neverTargets: [ada]
