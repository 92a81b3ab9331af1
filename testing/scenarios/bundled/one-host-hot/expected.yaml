states:
  - at: 09:05
    migrations: 0
  - at: 09:10
    migrations: 2
  - vmCounts: { ada: 2, edsger: 2, grace: 2 }
    migrations: 2
neverMoved: [mail, wiki]
