about: >-
  ada reports memory errors and enters quarantine. Its VMs are migrated away although no host is busy. The licence
  server has to run on ada and stays. No VM is migrated back.
begins: 09:00
ends: 09:40
hosts:
  - { name: ada, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: edsger, cpuThreads: 16, memoryMiB: 65536, serves: [] }
  - { name: grace, cpuThreads: 16, memoryMiB: 65536, serves: [] }
vms:
  - { name: licences, host: ada, vcpus: 2, memoryMiB: 4096, cpuDemand: 0.5 }
  - { name: web-1, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: web-2, host: ada, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
  - { name: mail, host: grace, vcpus: 4, memoryMiB: 4096, cpuDemand: 2 }
rules:
  - { name: licence-of-ada, kind: on, vms: [licences], hosts: [ada] }
