# Two hosts with management controllers. The uplink of h1 has 100 Mbit/s. Reference: docs/contributors/lab.md.
vlans:
  management: { id: 5, subnet: 10.77.5.0/24 }
  tenant: { id: 10, subnet: 10.77.10.0/24 }
  migration: { id: 20, subnet: 10.77.20.0/24 }
  storage: { id: 30, subnet: 10.77.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 2048
    bmc: true
    addresses: { management: 10.77.5.1, migration: 10.77.20.1, storage: 10.77.30.1 }
  - name: h2
    memoryMiB: 2048
    bmc: true
    addresses: { management: 10.77.5.2, migration: 10.77.20.2, storage: 10.77.30.2 }

switches:
  - name: sw1

san: { name: san, address: 10.77.30.100 }

clients:
  - { name: client, address: 10.77.10.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h1, trunk: [management, tenant, migration, storage] }
    capacityBps: 100000000
  - a: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h2, trunk: [management, tenant, migration, storage] }
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: tenant }

vms:
  - name: vm1
    host: h1
    memoryMiB: 256
    address: 10.77.10.50
    mac: 52:54:00:77:10:50
    patrol: { bufferMiB: 96, rateMiBps: 1 }
  - name: vm2
    host: h1
    memoryMiB: 128
    address: 10.77.10.51
    mac: 52:54:00:77:10:51
    patrol: { bufferMiB: 8, rateMiBps: 1 }
