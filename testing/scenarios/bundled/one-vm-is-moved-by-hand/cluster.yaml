about: >-
  ada is too busy, and migrating erp would help most. But a rule says that erp is only migrated manually, so other
  VMs are migrated.
begins: 09:00
ends: 09:20
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: grace, cpuThreads: 16, memoryMiB: 65536, serves: [] }
vms:
  - { name: erp, host: ada, vcpus: 8, memoryMiB: 4096, cpuDemand: 8 }
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
  - { name: web-2, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
rules:
  - { name: ask-before-erp, kind: manual, vms: [erp] }
