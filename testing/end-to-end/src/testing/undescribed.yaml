# A network without a description: two switches with a trunk, a VLAN that only one of them has, and uplinks of 100 Mbit/s.
vlans:
  management: { id: 5, subnet: 10.77.5.0/24 }
  tenant: { id: 10, subnet: 10.77.10.0/24 }
  migration: { id: 20, subnet: 10.77.20.0/24 }
  storage: { id: 30, subnet: 10.77.30.0/24 }
  backup: { id: 40, subnet: 10.77.40.0/24 }

hosts:
  - name: h1
    memoryMiB: 512
    addresses: { management: 10.77.5.1, migration: 10.77.20.1, storage: 10.77.30.1 }
  - name: h2
    memoryMiB: 512
    addresses: { management: 10.77.5.2, migration: 10.77.20.2, storage: 10.77.30.2 }

switches:
  - name: sw1
  - name: sw2

san: { name: san, address: 10.77.30.100 }

clients:
  - { name: client, address: 10.77.10.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h1, trunk: [management, tenant, migration, storage, backup] }
    capacityBps: 100000000
  - a: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw2, port: p-h2, trunk: [management, tenant, migration, storage] }
    capacityBps: 100000000
  - a: { device: sw1, port: p-sw2, trunk: [management, tenant, migration, storage, backup] }
    b: { device: sw2, port: p-sw1, trunk: [management, tenant, migration, storage] }
    capacityBps: 400000000
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: tenant }
  - a: { device: san, port: eth0 }
    b: { device: sw2, port: p-san, access: storage }

vms:
  - name: vm1
    host: h1
    memoryMiB: 96
    address: 10.77.10.51
    mac: 52:54:00:77:10:51
    diskMiB: 16
    patrol: { bufferMiB: 16, rateMiBps: 1 }
    recordsPerSecond: 1
