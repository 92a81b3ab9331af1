states:
  - hosts: { ada: open, edsger: open, grace: "off", hedy: "off" }
    vmCounts: { grace: 0, hedy: 0 }
    migrations: 2
