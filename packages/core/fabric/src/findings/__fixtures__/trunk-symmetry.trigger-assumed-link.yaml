segments: [{ name: web, vlan: 10 }, { name: db, vlan: 20 }]
devices:
  - { name: sw1, kind: switch, ports: [{ name: p1, access: 10 }, { name: p2, access: 20 }] }
  - { name: sw2, kind: switch, ports: [{ name: p1, access: 20 }, { name: p2, access: 10 }] }
links: [{ a: sw1/p1, b: sw2/p1, knowledge: assumed }, { a: sw1/p2, b: sw2/p2, knowledge: assumed }]
