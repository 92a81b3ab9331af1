states:
  - at: "12:20"
    hosts: { edsger: "off" }
    vmCounts: { ada: 3, edsger: 0, grace: 2 }
  - hosts: { edsger: open }
    vmCounts: { ada: 2, edsger: 1, grace: 2 }
    migrations: 2
