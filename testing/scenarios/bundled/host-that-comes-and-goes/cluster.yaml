about: >-
  libvirtd on grace hangs repeatedly. After the third time within an hour, grace is considered unreliable and enters
  quarantine. When it responds again, its VM is migrated away, and it accepts no VMs.
begins: 09:00
ends: 10:00
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: edsger, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: grace, cpuThreads: 16, memoryMiB: 65536, serves: [] }
vms:
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: web-2, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
