states:
  - at: 09:25
    vmCounts: { ada: 1, grace: 1 }
    rules: { databases-apart: kept, licence-of-ada: suspended }
    migrations: 1
  - vms: { db-1: ada, db-2: ada }
    rules: { licence-of-ada: kept }
    migrations: 2
