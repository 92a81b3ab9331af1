# The only endpoint of srv is disconnected from its gateway.
segments: [{ name: lan, vlan: 10, subnets: 10.0.0.0/24 }, { name: srv, vlan: 20, subnets: 10.0.1.0/24 }]
devices:
  - { name: h1, kind: host, ports: [{ name: e0, trunk: [10, 20] }] }
  - { name: sw, kind: switch, platform: ios, ports: [{ name: Gi1/0/1, trunk: [10] }, { name: Gi1/0/2, trunk: [10, 20] }] }
  - { name: r, kind: router, ports: [{ name: eth0, trunk: [10, 20] }], interfaces: [{ segment: lan, address: 10.0.0.1/24 }, { segment: srv, address: 10.0.1.1/24 }] }
links: [{ a: h1/e0, b: sw/Gi1/0/1 }, { a: r/eth0, b: sw/Gi1/0/2 }]
gateways:
  - { name: srv, segment: srv, kind: static, address: 10.0.1.1, members: [r] }
endpoints:
  - { name: x, device: h1, nics: [{ segment: srv, addresses: 10.0.1.50 }] }
  - { name: y, device: h1, nics: [{ segment: lan, addresses: 10.0.0.50 }] }
