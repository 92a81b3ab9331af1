# Four hosts with two small VMs each. All hosts share the CPUs of this machine. Each host declares one thread for its VMs, so
# that the load of the other hosts is not counted. Reference: docs/contributors/lab.md.
vlans:
  management: { id: 5, subnet: 10.82.5.0/24 }
  tenant: { id: 10, subnet: 10.82.10.0/24 }
  migration: { id: 20, subnet: 10.82.20.0/24 }
  storage: { id: 30, subnet: 10.82.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 1024
    cpuThreads: 1
    addresses: { management: 10.82.5.1, migration: 10.82.20.1, storage: 10.82.30.1 }
  - name: h2
    memoryMiB: 1024
    cpuThreads: 1
    addresses: { management: 10.82.5.2, migration: 10.82.20.2, storage: 10.82.30.2 }
  - name: h3
    memoryMiB: 1024
    cpuThreads: 1
    addresses: { management: 10.82.5.3, migration: 10.82.20.3, storage: 10.82.30.3 }
  - name: h4
    memoryMiB: 1024
    cpuThreads: 1
    addresses: { management: 10.82.5.4, migration: 10.82.20.4, storage: 10.82.30.4 }

switches:
  - name: sw1

san: { name: san, address: 10.82.30.100 }

clients:
  - { name: client, address: 10.82.10.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h1, trunk: [management, tenant, migration, storage] }
  - a: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h2, trunk: [management, tenant, migration, storage] }
  - a: { device: h3, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h3, trunk: [management, tenant, migration, storage] }
  - a: { device: h4, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h4, trunk: [management, tenant, migration, storage] }
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: tenant }

vms:
  - name: vm1
    host: h1
    memoryMiB: 128
    address: 10.82.10.51
    mac: 52:54:00:82:10:51
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm2
    host: h1
    memoryMiB: 128
    address: 10.82.10.52
    mac: 52:54:00:82:10:52
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm3
    host: h2
    memoryMiB: 128
    address: 10.82.10.53
    mac: 52:54:00:82:10:53
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm4
    host: h2
    memoryMiB: 128
    address: 10.82.10.54
    mac: 52:54:00:82:10:54
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm5
    host: h3
    memoryMiB: 128
    address: 10.82.10.55
    mac: 52:54:00:82:10:55
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm6
    host: h3
    memoryMiB: 128
    address: 10.82.10.56
    mac: 52:54:00:82:10:56
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm7
    host: h4
    memoryMiB: 128
    address: 10.82.10.57
    mac: 52:54:00:82:10:57
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
  - name: vm8
    host: h4
    memoryMiB: 128
    address: 10.82.10.58
    mac: 52:54:00:82:10:58
    diskMiB: 64
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 2
