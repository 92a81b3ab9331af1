about: >-
  Three VMs should run on the same host, but no host has enough memory for all three. The rule is reported as
  violated with the reason, and no VM is migrated.
begins: 09:00
ends: 09:20
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 16384, serves: [] }
  - { name: grace, cpuThreads: 16, memoryMiB: 16384, serves: [] }
vms:
  - { name: shop, host: ada, vcpus: 2, memoryMiB: 6144, cpuDemand: 1 }
  - { name: shop-db, host: ada, vcpus: 2, memoryMiB: 6144, cpuDemand: 1 }
  - { name: shop-cache, host: grace, vcpus: 2, memoryMiB: 6144, cpuDemand: 1 }
rules:
  - { name: shop-on-one-host, kind: together, level: should, vms: [shop, shop-db, shop-cache] }
