# Three hosts and three VMs: the first two hosts have room for their own VM only, the third for one more. Reference:
# docs/contributors/lab.md.
vlans:
  management: { id: 5, subnet: 10.79.5.0/24 }
  tenant: { id: 10, subnet: 10.79.10.0/24 }
  migration: { id: 20, subnet: 10.79.20.0/24 }
  storage: { id: 30, subnet: 10.79.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 192
    addresses: { management: 10.79.5.1, migration: 10.79.20.1, storage: 10.79.30.1 }
  - name: h2
    memoryMiB: 192
    addresses: { management: 10.79.5.2, migration: 10.79.20.2, storage: 10.79.30.2 }
  - name: h3
    memoryMiB: 320
    addresses: { management: 10.79.5.3, migration: 10.79.20.3, storage: 10.79.30.3 }

switches:
  - name: sw1

san: { name: san, address: 10.79.30.100 }

clients:
  - { name: client, address: 10.79.10.9 }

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
  - name: vm1
    host: h1
    memoryMiB: 128
    address: 10.79.10.51
    mac: 52:54:00:79:10:51
    diskMiB: 64
    patrol: { bufferMiB: 8, rateMiBps: 1 }
    recordsPerSecond: 5
  - name: vm2
    host: h2
    memoryMiB: 128
    address: 10.79.10.52
    mac: 52:54:00:79:10:52
    diskMiB: 64
    patrol: { bufferMiB: 8, rateMiBps: 1 }
    recordsPerSecond: 5
  - name: vm3
    host: h3
    memoryMiB: 128
    address: 10.79.10.53
    mac: 52:54:00:79:10:53
    diskMiB: 64
    patrol: { bufferMiB: 8, rateMiBps: 1 }
    recordsPerSecond: 5
