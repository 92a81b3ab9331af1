about: >-
  ada is busy. grace is idle, but in another site. The database that web uses is there as well, but the only router
  is in this site, so traffic from web on grace would cross the link between the sites twice. web is therefore
  migrated to edsger, which has less free capacity.
begins: 09:00
ends: 09:20
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: edsger, cpuThreads: 8, memoryMiB: 32768, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, serves: [] }
vms:
  - { name: batch, host: ada, vcpus: 8, memoryMiB: 28672, cpuDemand: 5 }
  - { name: web, host: ada, vcpus: 4, memoryMiB: 2048, cpuDemand: 3 }
  - { name: tools, host: edsger, vcpus: 4, memoryMiB: 2048, cpuDemand: 2 }
  - { name: db, host: grace, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.5, vlan: 30 }
