states:
  - vmCounts: { ada: 3, grace: 3 }
    migrations: 2
noReturnMinutes: 60
