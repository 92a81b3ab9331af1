states:
  - hosts: { ada: open, edsger: open, grace: open }
    vms: { web-1: ada, web-2: grace }
    migrations: 0
