about: >-
  ada is too busy. The three VMs of the shop have to run on the same host, and the batch job has to stay on ada. So
  all three VMs of the shop are migrated, one after the other.
begins: 09:00
ends: 09:30
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: grace, cpuThreads: 16, memoryMiB: 65536, serves: [] }
vms:
  - { name: batch, host: ada, vcpus: 12, memoryMiB: 4096, cpuDemand: 12 }
  - { name: shop, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
  - { name: shop-cache, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: shop-db, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 4 }
rules:
  - { name: shop-on-one-host, kind: together, vms: [shop, shop-cache, shop-db] }
  - { name: batch-stays, kind: stay, vms: [batch] }
