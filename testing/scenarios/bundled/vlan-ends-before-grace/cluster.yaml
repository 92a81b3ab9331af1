about: >-
  ada is busy and grace is idle, but the switch does not forward VLAN 10 to grace. A VM would have no network there,
  so it is migrated to edsger.
begins: 09:00
ends: 09:20
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: edsger, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, vlans: [30], serves: [] }
vms:
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
  - { name: web-2, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
  - { name: web-3, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: tools, host: edsger, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
