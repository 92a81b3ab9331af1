segments: [{ name: web, vlan: 10 }]
devices: [{ name: r1, kind: router }, { name: r2, kind: router }]
gateways:
  - { name: web, segment: web, kind: vrrp, address: 10.1.10.1, members: [{ device: r1, address: 10.1.10.2 }, { device: r2, address: 10.1.10.2 }] }
