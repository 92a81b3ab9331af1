about: >-
  grace enters maintenance, but the other hosts have room for only one of its two VMs. One VM is migrated. The other
  one stays, and the log says why. After lake has been stopped there is room, and a second request empties grace.
begins: 09:00
ends: 09:30
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 16384, serves: [] }
  - { name: edsger, cpuThreads: 8, memoryMiB: 16384, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 16384, serves: [] }
vms:
  - { name: erp, host: ada, vcpus: 2, memoryMiB: 12288, cpuDemand: 1 }
  - { name: lake, host: edsger, vcpus: 2, memoryMiB: 10240, cpuDemand: 1 }
  - { name: small, host: grace, vcpus: 2, memoryMiB: 4096, cpuDemand: 1 }
  - { name: large, host: grace, vcpus: 2, memoryMiB: 8192, cpuDemand: 1 }
