# moves: web01 -> h9
# Spanning tree blocks the second uplink, and opens it if the first one fails.
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web] }, { name: up1, trunk: [web] }] }
  - { name: h9, kind: host, ports: [{ name: up0, trunk: [web] }, { name: up1, trunk: [web] }] }
  - { name: leaf1, kind: switch, spanningTree: rstp, ports: [{ name: h1, trunk: [web] }, { name: h1b, trunk: [web] }, { name: s1, trunk: [web] }, { name: s2, trunk: [web] }] }
  - { name: leaf9, kind: switch, spanningTree: rstp, ports: [{ name: h9, trunk: [web] }, { name: h9b, trunk: [web] }, { name: s1, trunk: [web] }, { name: s2, trunk: [web] }] }
  - { name: spine1, kind: switch, spanningTree: { mode: rstp, priority: 4096 }, ports: [{ name: l1, trunk: [web] }, { name: l9, trunk: [web] }, { name: s2, trunk: [web] }] }
  - { name: spine2, kind: switch, spanningTree: { mode: rstp, priority: 8192 }, ports: [{ name: l1, trunk: [web] }, { name: l9, trunk: [web] }, { name: s1, trunk: [web] }] }
links:
  - { a: h1/up0, b: leaf1/h1 }
  - { a: h1/up1, b: leaf1/h1b }
  - { a: h9/up0, b: leaf9/h9 }
  - { a: h9/up1, b: leaf9/h9b }
  - { a: leaf1/s1, b: spine1/l1 }
  - { a: leaf1/s2, b: spine2/l1 }
  - { a: leaf9/s1, b: spine1/l9 }
  - { a: leaf9/s2, b: spine2/l9 }
  - { a: spine1/s2, b: spine2/s1 }
gateways:
  - { name: web-gw, segment: web, kind: vrrp, group: 1, address: 10.1.120.1, members: [{ device: spine1, address: 10.1.120.2, priority: 110 }, { device: spine2, address: 10.1.120.3 }] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web09, device: h9, nics: [{ segment: web, addresses: [10.1.120.19] }] }
