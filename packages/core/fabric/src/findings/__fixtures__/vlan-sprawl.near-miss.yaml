# All VLANs are in use, or needed on hosts that may run a VM of the segment.
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: db, vlan: 130, subnets: [10.1.130.0/24] }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: leaf1, kind: switch, spanningTree: rpvst, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [web, db] }] }
  - { name: leaf3, kind: switch, spanningTree: rpvst, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [web, db] }] }
links:
  - { a: h1/up0, b: leaf1/Eth1 }
  - { a: h2/up0, b: leaf3/Eth1 }
  - { a: leaf1/Eth7, b: leaf3/Eth7 }
gateways:
  - { name: web-gw, segment: web, kind: static, address: 10.1.120.1, members: [leaf1] }
  - { name: db-gw, segment: db, kind: static, address: 10.1.130.1, members: [leaf1] }
endpoints:
  - { name: web01, device: h2, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: db01, device: h1, nics: [{ segment: db, addresses: [10.1.130.11] }] }
clusters:
  - { name: prod, hosts: [h1, h2] }
