# Two data centres with LISP: a leaf and a host in each, and a router to the outside. Tenant VLANs are not stretched
# between the sites. Each leaf is the gateway of its own VLANs with the same address, and packets are routed to the
# site of the VM. File format: docs/contributors/lab.md.
sites: [dc1, dc2]

vlans:
  management: { id: 5, subnet: 10.82.5.0/24 }
  migration: { id: 20, subnet: 10.82.20.0/24 }
  storage: { id: 30, subnet: 10.82.30.0/24 }
  web: { id: 110, subnet: 10.82.110.0/24 }
  db: { id: 120, subnet: 10.82.120.0/24 }
  outside: { id: 200, subnet: 10.82.200.0/24 }
  uplink1: { id: 201, subnet: 10.82.201.0/24 }
  uplink2: { id: 202, subnet: 10.82.202.0/24 }
  intersite: { id: 203, subnet: 10.82.203.0/24 }
  mapping: { id: 204, subnet: 10.82.204.0/24 }

hosts:
  - name: h1
    site: dc1
    memoryMiB: 1024
    addresses: { management: 10.82.5.1, migration: 10.82.20.1, storage: 10.82.30.1 }
  - name: h2
    site: dc2
    memoryMiB: 1024
    addresses: { management: 10.82.5.2, migration: 10.82.20.2, storage: 10.82.30.2 }

switches:
  - name: core
  - name: leaf1
    site: dc1
    network: lisp
    lisp: { locator: 10.82.201.2 }
    interfaces:
      - { segment: uplink1, address: 10.82.201.2 }
      - { segment: intersite, address: 10.82.203.1 }
    routes:
      - { prefix: 0.0.0.0/0, via: 10.82.201.1 }
      - { prefix: 10.82.202.0/24, via: 10.82.203.2 }
  - name: leaf2
    site: dc2
    network: lisp
    lisp: { locator: 10.82.202.3 }
    interfaces:
      - { segment: uplink2, address: 10.82.202.3 }
      - { segment: intersite, address: 10.82.203.2 }
    routes:
      - { prefix: 0.0.0.0/0, via: 10.82.202.1 }
      - { prefix: 10.82.201.0/24, via: 10.82.203.1 }

routers:
  - name: edge
    lisp: { locator: 10.82.201.1 }
    interfaces:
      - { segment: uplink1, address: 10.82.201.1 }
      - { segment: uplink2, address: 10.82.202.1 }
      - { segment: mapping, address: 10.82.204.1 }
      - { segment: outside, address: 10.82.200.1 }
  - name: maps
    lisp: { locator: 10.82.204.2, mapServer: true }
    interfaces:
      - { segment: mapping, address: 10.82.204.2 }
    routes:
      - { prefix: 0.0.0.0/0, via: 10.82.204.1 }

gateways:
  - name: web
    segment: web
    kind: anycast
    address: 10.82.110.1
    mac: 02:00:00:6c:69:fe
    members: [{ device: leaf1 }, { device: leaf2 }]
  - name: db
    segment: db
    kind: anycast
    address: 10.82.120.1
    mac: 02:00:00:6c:69:fe
    members: [{ device: leaf1 }, { device: leaf2 }]
  - name: outside
    segment: outside
    kind: static
    address: 10.82.200.1
    members: [{ device: edge }]

hostRoutes:
  - { segment: web, mode: lisp-across, ingress: [{ site: dc1 }, { site: dc2 }] }
  - { segment: db, mode: lisp-across, ingress: [{ site: dc1 }, { site: dc2 }] }

san: { name: san, address: 10.82.30.100 }

# The first client is outside. The others are in the tenant segments of dc1.
clients:
  - { name: client, segment: outside, address: 10.82.200.9 }
  - { name: webclient, segment: web, address: 10.82.110.9 }
  - { name: dbclient, segment: db, address: 10.82.120.9 }

# Hosts have a port for each segment of their VMs, because the bridges of leaves do not support VLAN tags. Other
# traffic uses a separate switch.
links:
  - a: { device: h1, port: up0, trunk: [management, migration, storage] }
    b: { device: core, port: p-h1, trunk: [management, migration, storage] }
  - a: { device: h2, port: up0, trunk: [management, migration, storage] }
    b: { device: core, port: p-h2, trunk: [management, migration, storage] }
  - a: { device: h1, port: up-web, access: web }
    b: { device: leaf1, port: h1-web, access: web }
  - a: { device: h1, port: up-db, access: db }
    b: { device: leaf1, port: h1-db, access: db }
  - a: { device: h2, port: up-web, access: web }
    b: { device: leaf2, port: h2-web, access: web }
  - a: { device: h2, port: up-db, access: db }
    b: { device: leaf2, port: h2-db, access: db }
  - a: { device: leaf1, port: p-leaf2, access: intersite }
    b: { device: leaf2, port: p-leaf1, access: intersite }
  - a: { device: leaf1, port: p-edge, access: uplink1 }
    b: { device: edge, port: to-leaf1, access: uplink1 }
  - a: { device: leaf2, port: p-edge, access: uplink2 }
    b: { device: edge, port: to-leaf2, access: uplink2 }
  - a: { device: edge, port: to-maps, access: mapping }
    b: { device: maps, port: eth0, access: mapping }
  - a: { device: san, port: eth0 }
    b: { device: core, port: p-san, access: storage }
  - a: { device: client, port: eth0 }
    b: { device: edge, port: to-client, access: outside }
  - a: { device: webclient, port: eth0 }
    b: { device: leaf1, port: p-web, access: web }
  - a: { device: dbclient, port: eth0 }
    b: { device: leaf1, port: p-db, access: db }

vms:
  - name: web1
    host: h1
    memoryMiB: 96
    segment: web
    address: 10.82.110.51
    mac: 52:54:00:82:11:51
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
  - name: web2
    host: h2
    memoryMiB: 96
    segment: web
    address: 10.82.110.52
    mac: 52:54:00:82:11:52
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
  - name: db1
    host: h1
    memoryMiB: 96
    segment: db
    address: 10.82.120.51
    mac: 52:54:00:82:12:51
    diskMiB: 16
    patrol: { bufferMiB: 4, rateMiBps: 1 }
    recordsPerSecond: 1
