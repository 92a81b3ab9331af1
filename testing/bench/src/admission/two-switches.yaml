# Four hosts, two behind each switch, 200 Mbit/s between the switches, and six VMs that write to their memory meanwhile. Reference: docs/contributors/lab.md.
vlans:
  management: { id: 5, subnet: 10.77.5.0/24 }
  tenant: { id: 10, subnet: 10.77.10.0/24 }
  migration: { id: 20, subnet: 10.77.20.0/24 }
  storage: { id: 30, subnet: 10.77.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 2048
    addresses: { management: 10.77.5.1, migration: 10.77.20.1, storage: 10.77.30.1 }
  - name: h2
    memoryMiB: 2048
    addresses: { management: 10.77.5.2, migration: 10.77.20.2, storage: 10.77.30.2 }
  - name: h3
    memoryMiB: 2048
    addresses: { management: 10.77.5.3, migration: 10.77.20.3, storage: 10.77.30.3 }
  - name: h4
    memoryMiB: 2048
    addresses: { management: 10.77.5.4, migration: 10.77.20.4, storage: 10.77.30.4 }

switches:
  - name: sw1
  - name: sw2

san: { name: san, address: 10.77.30.100 }

clients:
  - { name: client, address: 10.77.10.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h1, trunk: [management, tenant, migration, storage] }
  - a: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h2, trunk: [management, tenant, migration, storage] }
  - a: { device: h3, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw2, port: p-h3, trunk: [management, tenant, migration, storage] }
  - a: { device: h4, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw2, port: p-h4, trunk: [management, tenant, migration, storage] }
  - a: { device: sw1, port: p-sw2, trunk: [management, tenant, migration, storage] }
    b: { device: sw2, port: p-sw1, trunk: [management, tenant, migration, storage] }
    capacityBps: 200000000
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: tenant }

vms:
  - name: vm1
    host: h1
    memoryMiB: 256
    vcpus: 1
    address: 10.77.10.50
    mac: 52:54:00:77:10:50
    diskMiB: 64
    patrol: { bufferMiB: 64, rateMiBps: 3 }
  - name: vm2
    host: h1
    memoryMiB: 256
    vcpus: 1
    address: 10.77.10.51
    mac: 52:54:00:77:10:51
    diskMiB: 64
    patrol: { bufferMiB: 64, rateMiBps: 3 }
  - name: vm3
    host: h1
    memoryMiB: 256
    vcpus: 1
    address: 10.77.10.52
    mac: 52:54:00:77:10:52
    diskMiB: 64
    patrol: { bufferMiB: 64, rateMiBps: 3 }
  - name: vm4
    host: h2
    memoryMiB: 256
    vcpus: 1
    address: 10.77.10.53
    mac: 52:54:00:77:10:53
    diskMiB: 64
    patrol: { bufferMiB: 64, rateMiBps: 3 }
  - name: vm5
    host: h2
    memoryMiB: 256
    vcpus: 1
    address: 10.77.10.54
    mac: 52:54:00:77:10:54
    diskMiB: 64
    patrol: { bufferMiB: 64, rateMiBps: 3 }
  - name: vm6
    host: h2
    memoryMiB: 256
    vcpus: 1
    address: 10.77.10.55
    mac: 52:54:00:77:10:55
    diskMiB: 64
    patrol: { bufferMiB: 64, rateMiBps: 3 }
