# Three hosts with power control by IPMI and Redfish, and three small VMs. At low load, the VMs fit on fewer hosts.
# File format: docs/contributors/lab.md.
vlans:
  management: { id: 5, subnet: 10.81.5.0/24 }
  tenant: { id: 10, subnet: 10.81.10.0/24 }
  migration: { id: 20, subnet: 10.81.20.0/24 }
  storage: { id: 30, subnet: 10.81.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 2048
    bmc: true
    cpuThreads: 1
    addresses: { management: 10.81.5.1, migration: 10.81.20.1, storage: 10.81.30.1 }
  - name: h2
    memoryMiB: 2048
    bmc: true
    cpuThreads: 1
    addresses: { management: 10.81.5.2, migration: 10.81.20.2, storage: 10.81.30.2 }
  - name: h3
    memoryMiB: 2048
    bmc: true
    cpuThreads: 1
    addresses: { management: 10.81.5.3, migration: 10.81.20.3, storage: 10.81.30.3 }

switches:
  - name: sw1

san: { name: san, address: 10.81.30.100 }

clients:
  - { name: client, address: 10.81.10.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h1, trunk: [management, tenant, migration, storage] }
  - a: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h2, trunk: [management, tenant, migration, storage] }
  - a: { device: h3, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h3, trunk: [management, tenant, migration, storage] }
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: tenant }

vms:
  - { name: vm1, host: h1, memoryMiB: 128, address: 10.81.10.51, mac: "52:54:00:81:10:51", patrol: { bufferMiB: 8, rateMiBps: 1 } }
  - { name: vm2, host: h2, memoryMiB: 128, address: 10.81.10.52, mac: "52:54:00:81:10:52", patrol: { bufferMiB: 8, rateMiBps: 1 } }
  - { name: vm3, host: h3, memoryMiB: 128, address: 10.81.10.53, mac: "52:54:00:81:10:53", patrol: { bufferMiB: 8, rateMiBps: 1 } }
