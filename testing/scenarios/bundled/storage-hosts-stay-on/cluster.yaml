about: >-
  Power management on a quiet evening. ada and edsger store disks for the whole cluster, so they stay on although
  their VMs could be migrated. As many of the other hosts enter standby as the reserve allows.
begins: 20:00
ends: 22:00
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 65536, serves: [ceph-mon, ceph-osd] }
  - { name: edsger, cpuThreads: 16, memoryMiB: 65536, serves: [nfsd] }
  - { name: grace, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: hedy, cpuThreads: 16, memoryMiB: 65536, serves: [] }
vms:
  - { name: web-1, host: ada, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.3 }
  - { name: web-2, host: grace, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.3 }
  - { name: web-3, host: hedy, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.3 }
