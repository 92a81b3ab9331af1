# One host with four VMs, and two hosts without VMs. Each has a management controller, so that its power can be cut. The
# Trunkline controller is in the management network, which can be cut separately.
vlans:
  management: { id: 5, subnet: 10.78.5.0/24 }
  tenant: { id: 10, subnet: 10.78.10.0/24 }
  migration: { id: 20, subnet: 10.78.20.0/24 }
  storage: { id: 30, subnet: 10.78.30.0/24 }

hosts:
  - name: h1
    memoryMiB: 2048
    bmc: true
    addresses: { management: 10.78.5.1, migration: 10.78.20.1, storage: 10.78.30.1 }
  - name: h2
    memoryMiB: 2048
    bmc: true
    addresses: { management: 10.78.5.2, migration: 10.78.20.2, storage: 10.78.30.2 }
  - name: h3
    memoryMiB: 2048
    bmc: true
    addresses: { management: 10.78.5.3, migration: 10.78.20.3, storage: 10.78.30.3 }

switches:
  - name: sw1

san: { name: san, address: 10.78.30.100 }

clients:
  - { name: client, address: 10.78.10.9 }
  - { name: controller, segment: management, address: 10.78.5.9 }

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
  - a: { device: controller, port: eth0 }
    b: { device: sw1, port: p-controller, access: management }

vms:
  - { name: vm1, host: h1, memoryMiB: 128, address: 10.78.10.51, mac: "52:54:00:78:10:51", patrol: { bufferMiB: 8, rateMiBps: 1 } }
  - { name: vm2, host: h1, memoryMiB: 128, address: 10.78.10.52, mac: "52:54:00:78:10:52", patrol: { bufferMiB: 8, rateMiBps: 1 } }
  - { name: vm3, host: h1, memoryMiB: 128, address: 10.78.10.53, mac: "52:54:00:78:10:53", patrol: { bufferMiB: 8, rateMiBps: 1 } }
  - { name: vm4, host: h1, memoryMiB: 128, address: 10.78.10.54, mac: "52:54:00:78:10:54", patrol: { bufferMiB: 8, rateMiBps: 1 } }
