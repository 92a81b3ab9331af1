# Two data centres with a layer-3 switch and a host each. A VXLAN tunnel stretches the tenant segments between them.
# One VRRP group spans both sites, so sw1 in dc1 is the gateway for all VMs, and traffic of VMs in dc2 takes a detour
# over dc1 (trombone). The edge router can reach both sites and prefers dc1. File format: docs/contributors/lab.md.
sites: [dc1, dc2]

vlans:
  management: { id: 5, subnet: 10.80.5.0/24 }
  migration: { id: 20, subnet: 10.80.20.0/24 }
  storage: { id: 30, subnet: 10.80.30.0/24 }
  web: { id: 110, subnet: 10.80.110.0/24 }
  db: { id: 120, subnet: 10.80.120.0/24 }
  outside: { id: 200, subnet: 10.80.200.0/24 }
  uplink1: { id: 201, subnet: 10.80.201.0/24 }
  uplink2: { id: 202, subnet: 10.80.202.0/24 }

hosts:
  - name: h1
    site: dc1
    memoryMiB: 1024
    addresses: { management: 10.80.5.1, migration: 10.80.20.1, storage: 10.80.30.1 }
  - name: h2
    site: dc2
    memoryMiB: 1024
    addresses: { management: 10.80.5.2, migration: 10.80.20.2, storage: 10.80.30.2 }

switches:
  - name: sw1
    site: dc1
    interfaces:
      - { segment: web, address: 10.80.110.2 }
      - { segment: db, address: 10.80.120.2 }
      - { segment: uplink1, address: 10.80.201.2 }
    routes:
      - { prefix: 0.0.0.0/0, via: 10.80.201.1 }
  - name: sw2
    site: dc2
    interfaces:
      - { segment: web, address: 10.80.110.3 }
      - { segment: db, address: 10.80.120.3 }
      - { segment: uplink2, address: 10.80.202.3 }
    routes:
      - { prefix: 0.0.0.0/0, via: 10.80.202.1 }

routers:
  - name: edge
    interfaces:
      - { segment: uplink1, address: 10.80.201.1 }
      - { segment: uplink2, address: 10.80.202.1 }
      - { segment: outside, address: 10.80.200.1 }
    routes:
      - { prefix: 10.80.110.0/24, via: 10.80.201.2, metric: 10 }
      - { prefix: 10.80.110.0/24, via: 10.80.202.3, metric: 20 }
      - { prefix: 10.80.120.0/24, via: 10.80.201.2, metric: 10 }
      - { prefix: 10.80.120.0/24, via: 10.80.202.3, metric: 20 }

gateways:
  - name: web
    segment: web
    kind: vrrp
    group: 110
    address: 10.80.110.1
    intendedActive: sw1
    members: [{ device: sw1, priority: 110 }, { device: sw2, priority: 100 }]
  - name: db
    segment: db
    kind: vrrp
    group: 120
    address: 10.80.120.1
    intendedActive: sw1
    members: [{ device: sw1, priority: 110 }, { device: sw2, priority: 100 }]
  - name: outside
    segment: outside
    kind: static
    address: 10.80.200.1
    members: [{ device: edge }]

hostRoutes:
  - segment: web
    mode: prefix
    ingress: [{ site: dc1, metric: 10 }, { site: dc2, metric: 20 }]
  - segment: db
    mode: prefix
    ingress: [{ site: dc1, metric: 10 }, { site: dc2, metric: 20 }]

san: { name: san, address: 10.80.30.100 }

# The first client is outside. The others are in the tenant segments and reach VMs there without a gateway.
clients:
  - { name: client, segment: outside, address: 10.80.200.9 }
  - { name: webclient, segment: web, address: 10.80.110.9 }
  - { name: dbclient, segment: db, address: 10.80.120.9 }

links:
  - a: { device: h1, port: up0, trunk: [management, migration, storage, web, db] }
    b: { device: sw1, port: p-h1, trunk: [management, migration, storage, web, db] }
  - a: { device: h2, port: up0, trunk: [management, migration, storage, web, db] }
    b: { device: sw2, port: p-h2, trunk: [management, migration, storage, web, db] }
  - a: { device: sw1, port: dci, trunk: [management, migration, storage, web, db] }
    b: { device: sw2, port: dci, trunk: [management, migration, storage, web, db] }
    kind: dci
  - a: { device: sw1, port: p-edge, access: uplink1 }
    b: { device: edge, port: to-sw1, access: uplink1 }
  - a: { device: sw2, port: p-edge, access: uplink2 }
    b: { device: edge, port: to-sw2, access: uplink2 }
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: edge, port: to-client, access: outside }
  - a: { device: webclient, port: eth0 }
    b: { device: sw1, port: p-web, access: web }
  - a: { device: dbclient, port: eth0 }
    b: { device: sw1, port: p-db, access: db }

vms:
  - name: web1
    host: h1
    memoryMiB: 96
    segment: web
    address: 10.80.110.51
    mac: 52:54:00:80:11:51
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
  - name: web2
    host: h2
    memoryMiB: 96
    segment: web
    address: 10.80.110.52
    mac: 52:54:00:80:11:52
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
  - name: db1
    host: h1
    memoryMiB: 96
    segment: db
    address: 10.80.120.51
    mac: 52:54:00:80:12:51
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
