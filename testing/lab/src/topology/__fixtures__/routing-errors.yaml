sites: [dc1, dc1]
vlans:
  management: { id: 5, subnet: 10.77.5.0/24 }
  migration: { id: 20, subnet: 10.77.20.0/24 }
  storage: { id: 30, subnet: 10.77.30.0/24 }
  web: { id: 110, subnet: 10.77.110.0/24 }
  uplink: { id: 201, subnet: 10.77.201.0/24 }

hosts:
  - name: h1
    site: dc2
    memoryMiB: 1024
    addresses: { management: 10.77.5.1, migration: 10.77.20.1, storage: 10.77.30.1 }

switches:
  - name: sw1
    site: dc1
    interfaces:
      - { segment: web, address: 10.77.110.1 }
      - { segment: web, address: 10.77.99.2 }
      - { segment: db, address: 10.77.120.2 }
    routes:
      - { prefix: 0.0.0.0/0, via: 10.77.201.1 }

routers:
  - name: edge
    interfaces: [{ segment: uplink, address: 10.77.201.1 }]

gateways:
  - { name: web, segment: web, kind: vrrp, group: 300, address: 10.77.110.1, members: [{ device: sw1 }] }
  - name: again
    segment: web
    kind: hsrp
    group: 1
    helloMs: 3000
    holdMs: 3000
    address: 10.77.110.1
    intendedActive: sw2
    members: [{ device: sw1 }, { device: sw1 }, { device: h1 }, { device: sw9 }]
  - { name: fixed, segment: uplink, kind: static, address: 10.77.201.7, members: [{ device: edge }] }
  - { name: odd, segment: web, kind: carp, address: 10.77.110.3, members: [{ device: sw1 }] }
  - { name: old, segment: web, kind: hsrp, group: 256, helloMs: 500, address: 10.77.110.4, members: [{ device: sw1 }] }

hostRoutes:
  - { segment: web, mode: lisp-extended, ingress: [{ site: dc1 }] }
  - { segment: app, mode: prefix, ingress: [{ site: dc7 }] }

san: { name: san, address: 10.77.30.100 }

clients:
  - { name: client, segment: web, address: 10.77.110.9, gateway: fixed }
  - { name: lost, segment: nowhere, address: 10.77.110.10, gateway: none }

links:
  - a: { device: h1, port: up0, trunk: [web] }
    b: { device: sw1, port: p-h1, trunk: [web] }
    filters: { hello: maybe }
  - a: { device: edge, port: to-sw1 }
    b: { device: sw1, port: p-edge, access: uplink }
    filters: { hello: yes }
  - a: { device: edge, port: to-sw1b, access: web }
    b: { device: sw1, port: gw110-1, access: web }
    kind: dci
  - a: { device: san, port: eth0 }
    b: { device: sw1, port: p-san, access: storage }
    dci: { vni: 7 }
  - a: { device: client, port: eth0 }
    b: { device: sw1, port: p-client, access: web }
  - a: { device: lost, port: eth0 }
    b: { device: sw1, port: p-lost, access: web }
