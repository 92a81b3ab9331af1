states:
  - vmCounts: { ada: 2, edsger: 2, grace: 0 }
    migrations: 1
neverTargets: [grace]
