vlans:
  management: { id: 5, subnet: 10.81.5.0/24 }
  migration: { id: 20, subnet: 10.81.20.0/24 }
  storage: { id: 30, subnet: 10.81.30.0/24 }
  web: { id: 110, subnet: 10.81.110.0/24 }
  intersite: { id: 203, subnet: 10.81.202.0/23, subnet6: "fd00:10:81:203::/64" }

hosts:
  - name: h1
    memoryMiB: 1024
    addresses: { management: 10.81.5.1, migration: 10.81.20.1, storage: 10.81.30.1 }

switches:
  - { name: leaf1, network: evpn, bgp: { as: 65001, loopback: 10.81.255.1 }, interfaces: [{ segment: intersite, address: 10.81.203.1 }] }
  - { name: leaf2, network: evpn, bgp: { as: 65002, loopback: 10.81.255.1 }, interfaces: [{ segment: intersite, address: 10.81.203.2 }] }
  - { name: leaf3, network: evpn }
  - { name: sw1, bgp: { as: 65004, loopback: 10.81.255.4 } }

gateways:
  - { name: web, segment: web, kind: vrrp, group: 1, address: 10.81.110.1, members: [{ device: leaf1 }] }
  - { name: shared, segment: web, kind: anycast, mac: "02:00:00:00:00:01", address: 10.81.110.2, members: [{ device: leaf2 }] }

san: { name: san, address: 10.81.30.100 }

clients:
  - { name: client, segment: web, address: 10.81.110.9 }

links:
  # Through the fabric this is a circle.
  - { a: { device: h1, port: up1, access: web }, b: { device: leaf1, port: h1, access: web } }
  - { a: { device: h1, port: up3, access: web }, b: { device: leaf3, port: h1, access: web } }
  - { a: { device: leaf1, port: p2, trunk: [web] }, b: { device: sw1, port: p1, trunk: [web] } }
  - { a: { device: san, port: eth0 }, b: { device: sw1, port: san, access: storage } }
  - { a: { device: client, port: eth0 }, b: { device: leaf1, port: client, access: web } }

vms:
  - { name: a, host: h1, memoryMiB: 128, segment: web, address: 10.81.110.51, mac: "52:54:00:81:00:51" }
