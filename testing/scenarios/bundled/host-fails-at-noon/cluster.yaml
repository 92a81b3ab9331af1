about: >-
  edsger loses power at noon. Trunkline places no VM there and does not count its capacity. The operator restarts
  its VMs on the two other hosts. When edsger is back, VMs are migrated to it again.
begins: 11:50
ends: 12:50
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: edsger, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, serves: [] }
vms:
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: web-2, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: web-3, host: edsger, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: web-4, host: edsger, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: web-5, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
