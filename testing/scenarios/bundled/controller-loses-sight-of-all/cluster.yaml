about: >-
  Three times within an hour, most hosts stop responding at the same moment. This indicates a network fault between
  the controller and the hosts, so no host is put in quarantine.
begins: 09:00
ends: 09:40
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: edsger, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: grace, cpuThreads: 16, memoryMiB: 65536, serves: [] }
vms:
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: web-2, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
