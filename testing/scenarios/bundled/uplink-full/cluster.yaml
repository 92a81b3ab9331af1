about: >-
  ada is too busy. grace is idle, but its uplink is nearly full. So VMs are migrated to edsger, which has less free
  capacity.
begins: 09:00
ends: 09:20
hosts:
  - { name: ada, cpuThreads: 8, memoryMiB: 32768, uplinkBps: 1.0e9, serves: [] }
  - { name: edsger, cpuThreads: 8, memoryMiB: 32768, uplinkBps: 1.0e9, serves: [] }
  - { name: grace, cpuThreads: 8, memoryMiB: 32768, uplinkBps: 1.0e9, serves: [] }
vms:
  - { name: app-1, host: ada, vcpus: 4, memoryMiB: 2048, cpuDemand: 4, trafficBps: 1.0e8 }
  - { name: app-2, host: ada, vcpus: 4, memoryMiB: 2048, cpuDemand: 4, trafficBps: 1.0e8 }
  - { name: app-3, host: ada, vcpus: 4, memoryMiB: 2048, cpuDemand: 3, trafficBps: 1.0e8 }
  - { name: tools, host: edsger, vcpus: 4, memoryMiB: 2048, cpuDemand: 2 }
  - { name: backup, host: grace, vcpus: 2, memoryMiB: 2048, cpuDemand: 0.2, trafficBps: 7.8e8 }
