about: >-
  A required rule keeps two databases on different hosts. Later, a user adds a rule that puts both on ada. The older
  rule stays in force, and the newer one is suspended until the older one is removed.
begins: 09:00
ends: 09:40
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, serves: [] }
vms:
  - { name: db-1, host: ada, vcpus: 2, memoryMiB: 4096, cpuDemand: 1 }
  - { name: db-2, host: ada, vcpus: 2, memoryMiB: 4096, cpuDemand: 1 }
rules:
  - { name: databases-apart, kind: apart, vms: [db-1, db-2] }
