states:
  - vmCounts: { ada: 2, edsger: 2, grace: 1 }
    migrations: 1
neverTargets: [grace]
