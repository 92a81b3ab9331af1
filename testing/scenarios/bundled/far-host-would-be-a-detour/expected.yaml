states:
  - vms: { web: edsger }
    migrations: 1
neverTargets: [grace]
