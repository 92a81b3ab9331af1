segments: [{ name: web, vlan: 10 }]
devices:
  - { name: sw1, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p2, trunk: [10], cable: unknown }, { name: p3, access: 10 }] }
  - { name: sw2, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p2, trunk: [10], cable: unknown }, { name: p3, access: 10 }] }
links: [{ a: sw1/p1, b: sw2/p1 }]
endpoints:
  - { name: one, kind: server, device: sw1, port: p3, nics: [{ segment: web }] }
  - { name: two, kind: server, device: sw2, port: p3, nics: [{ segment: web }] }
