states:
  - vmCounts: { ada: 2, grace: 1 }
    migrations: 1
neverMoved: [erp]
