about: >-
  The load moves between two equal hosts every ten minutes, so each migration would be wrong ten minutes later.
  After the first migration, no VM is migrated back within the hour.
begins: 09:00
ends: 11:00
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, serves: [] }
vms:
  - { name: left-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
  - { name: left-2, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
  - { name: left-3, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: right-1, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 1 }
  - { name: right-2, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 1 }
  - { name: right-3, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 1 }
