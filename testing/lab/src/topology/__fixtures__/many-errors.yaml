vlans:
  management: { id: 5, subnet: 10.77.5.0/24 }
  tenant: { id: 5, subnet: 10.77.10.0/24 }
  migration: { id: 5000, subnet: 10.77.20.0/24 }

hosts:
  - name: h1
    memoryMiB: 128
    addresses: { management: 10.99.5.1, migration: 10.77.20.1, storage: 10.77.30.1 }
  - name: H2
    memoryMiB: 2048
    addresses: { management: 10.77.5.2, migration: 10.77.20.2 }
    colour: blue

switches:
  - name: sw1
  - name: sw2

san: { name: san, address: 10.77.30.100 }

clients:
  - { name: client, address: 10.77.10.50 }

links:
  - a: { device: h1, port: up0, trunk: [management, tenants] }
    b: { device: sw1, port: p-h1 }
  - a: { device: sw1, port: p-sw2, trunk: [tenant] }
    b: { device: sw2, port: br0, trunk: [tenant] }
  - a: { device: sw2, port: q-sw1, trunk: [tenant] }
    b: { device: sw1, port: q-sw2, trunk: [tenant] }
  - a: { device: san, port: eth0, access: tenant }
    b: { device: sw9, port: p-san, access: storage }

vms:
  - name: vm1
    host: h3
    memoryMiB: 256
    address: 10.77.10.50
    mac: 52:54:00:77:10:50
  - name: vm2
    host: h1
    memoryMiB: 256
    address: 10.77.10.51
    mac: 52:54:00:77:10:50
    patrol: { bufferMiB: 250 }
