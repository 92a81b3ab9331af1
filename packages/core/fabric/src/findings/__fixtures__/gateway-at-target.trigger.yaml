# moves: web01 -> h9
# The anycast gateway is missing on one leaf.
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web] }] }
  - { name: h9, kind: host, ports: [{ name: up0, trunk: [web] }] }
  - { name: leaf1, kind: switch, ports: [{ name: Eth1, trunk: [web] }, { name: Eth49, trunk: [web] }], interfaces: [{ segment: web, address: 10.1.120.2/24 }] }
  - { name: leaf9, kind: switch, ports: [{ name: Eth1, trunk: [web] }, { name: Eth49, trunk: [web] }], interfaces: [{ segment: web, address: 10.1.120.3/24 }] }
  - { name: spine1, kind: switch, ports: [{ name: Eth1, trunk: [web] }, { name: Eth9, trunk: [web] }] }
links:
  - { a: h1/up0, b: leaf1/Eth1, latency: 5us }
  - { a: h9/up0, b: leaf9/Eth1, latency: 5us }
  - { a: leaf1/Eth49, b: spine1/Eth1, latency: 5us }
  - { a: leaf9/Eth49, b: spine1/Eth9, latency: 5us }
gateways:
  - { name: web-gw, segment: web, kind: anycast, address: 10.1.120.1, mac: "00:1c:73:00:00:99", members: [leaf1, { device: leaf9, hasAddress: no }] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web09, device: h9, nics: [{ segment: web, addresses: [10.1.120.19] }] }
