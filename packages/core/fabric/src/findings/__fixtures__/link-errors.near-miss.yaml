# One lost frame in a hundred thousand, which is normal for a long cable.
# loss: { "h9/up0--leaf1/h9": { errorRatio: 0.00001, dropRatio: 0.00005 } }
# moves: web01 -> h9
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: vmotion, vlan: 72, subnets: [10.1.72.0/24] }
devices:
  - { name: h1, kind: host, migration: { segment: vmotion, address: 10.1.72.1 }, ports: [{ name: up0, trunk: [72, 120] }] }
  - { name: h9, kind: host, migration: { segment: vmotion, address: 10.1.72.9 }, ports: [{ name: up0, trunk: [72, 120] }] }
  - { name: leaf1, kind: switch, ports: [{ name: h1, trunk: [72, 120] }, { name: h9, trunk: [72, 120] }, { name: lab, access: 5 }] }
  - { name: leaf2, kind: switch, ports: [{ name: up, access: 5 }] }
links:
  - { a: h1/up0, b: leaf1/h1 }
  - { a: h9/up0, b: leaf1/h9 }
  - { a: leaf1/lab, b: leaf2/up }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web09, device: h9, nics: [{ segment: web, addresses: [10.1.120.19] }] }
