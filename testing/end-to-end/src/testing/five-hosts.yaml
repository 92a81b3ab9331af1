# Five hosts for faults of their leases. The management controller of h2 only serves to cut its power.
vlans:
  management: { id: 5, subnet: 10.84.5.0/24 }
  tenant: { id: 10, subnet: 10.84.10.0/24 }
  migration: { id: 20, subnet: 10.84.20.0/24 }
  storage: { id: 30, subnet: 10.84.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 1024
    addresses: { management: 10.84.5.1, migration: 10.84.20.1, storage: 10.84.30.1 }
  - name: h2
    memoryMiB: 1024
    bmc: true
    addresses: { management: 10.84.5.2, migration: 10.84.20.2, storage: 10.84.30.2 }
  - name: h3
    memoryMiB: 1024
    addresses: { management: 10.84.5.3, migration: 10.84.20.3, storage: 10.84.30.3 }
  - name: h4
    memoryMiB: 1024
    addresses: { management: 10.84.5.4, migration: 10.84.20.4, storage: 10.84.30.4 }
  - name: h5
    memoryMiB: 1024
    addresses: { management: 10.84.5.5, migration: 10.84.20.5, storage: 10.84.30.5 }

switches:
  - name: sw1

san: { name: san, address: 10.84.30.100 }

clients:
  - { name: client, address: 10.84.10.9 }
  - { name: controller, segment: management, address: 10.84.5.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h1, trunk: [management, tenant, migration, storage] }
  - a: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h2, trunk: [management, tenant, migration, storage] }
  - a: { device: h3, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h3, trunk: [management, tenant, migration, storage] }
  - a: { device: h4, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h4, trunk: [management, tenant, migration, storage] }
  - a: { device: h5, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: sw1, port: p-h5, trunk: [management, tenant, migration, storage] }
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: tenant }
  - a: { device: controller, port: eth0 }
    b: { device: sw1, port: p-controller, access: management }

vms:
  - { name: vm1, host: h1, memoryMiB: 96, address: 10.84.10.51, mac: "52:54:00:84:10:51", patrol: { bufferMiB: 1, rateMiBps: 1 } }
  - { name: vm2, host: h2, memoryMiB: 96, address: 10.84.10.52, mac: "52:54:00:84:10:52", patrol: { bufferMiB: 1, rateMiBps: 1 } }
