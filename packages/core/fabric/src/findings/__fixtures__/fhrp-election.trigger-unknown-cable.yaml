segments: [{ name: web, vlan: 10 }]
devices:
  - { name: r1, kind: switch, ports: [{ name: p1, trunk: [10], cable: unknown }] }
  - { name: r2, kind: switch, ports: [{ name: p1, trunk: [10], cable: unknown }] }
gateways:
  - { name: web, segment: web, kind: hsrp, group: 1, address: 10.1.10.1, members: [{ device: r1, priority: 110 }, { device: r2 }] }
