about: >-
  All busy VMs run on ada. After five minutes of observation, Trunkline migrates the few VMs that help most, and
  then none.
begins: 09:00
ends: 09:40
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: edsger, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, serves: [] }
vms:
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: web-2, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: web-3, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: web-4, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 3 }
  - { name: mail, host: edsger, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.5 }
  - { name: wiki, host: grace, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.5 }
