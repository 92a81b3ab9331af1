# A path with every kind of device: host, leaf, spine, the link between two sites, spine, leaf, host.
sites: [dc1, dc2]

vlans:
  management: { id: 5, subnet: 10.81.5.0/24 }
  tenant: { id: 10, subnet: 10.81.10.0/24 }
  migration: { id: 20, subnet: 10.81.20.0/24 }
  storage: { id: 30, subnet: 10.81.30.0/24 }

hosts:
  - name: h1
    site: dc1
    memoryMiB: 512
    addresses: { management: 10.81.5.1, migration: 10.81.20.1, storage: 10.81.30.1 }
  - name: h2
    site: dc2
    memoryMiB: 512
    addresses: { management: 10.81.5.2, migration: 10.81.20.2, storage: 10.81.30.2 }

switches:
  - { name: leaf1, site: dc1 }
  - name: spine1
    site: dc1
    interfaces: [{ segment: tenant, address: 10.81.10.1 }]
  - { name: spine2, site: dc2 }
  - { name: leaf2, site: dc2 }

gateways:
  - name: tenant
    segment: tenant
    kind: static
    address: 10.81.10.1
    members: [{ device: spine1 }]

san: { name: san, address: 10.81.30.100 }

clients:
  - { name: client, address: 10.81.10.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenant, migration, storage] }
    b: { device: leaf1, port: p-h1, trunk: [management, tenant, migration, storage] }
  - a: { device: leaf1, port: p-spine1, trunk: [management, tenant, migration, storage] }
    b: { device: spine1, port: p-leaf1, trunk: [management, tenant, migration, storage] }
  - a: { device: spine1, port: dci, trunk: [management, tenant, migration, storage] }
    b: { device: spine2, port: dci, trunk: [management, tenant, migration, storage] }
    kind: dci
  - a: { device: spine2, port: p-leaf2, trunk: [management, tenant, migration, storage] }
    b: { device: leaf2, port: p-spine2, trunk: [management, tenant, migration, storage] }
  - a: { device: leaf2, port: p-h2, trunk: [management, tenant, migration, storage] }
    b: { device: h2, port: up0, trunk: [management, tenant, migration, storage] }
  - a: { device: san, port: eth0 }
    b: { device: leaf1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: leaf1, port: p-client, access: tenant }

vms:
  - name: vm1
    host: h1
    memoryMiB: 96
    address: 10.81.10.51
    mac: 52:54:00:81:10:51
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
