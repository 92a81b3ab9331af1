segments: [{ name: web, vlan: 10, subnets: 10.1.10.0/24 }, { name: db, vlan: 20, subnets: 10.1.20.0/24 }]
devices:
  - name: r1
    kind: switch
    ports: [{ name: p1, trunk: [10, 20] }]
    interfaces: [{ segment: web, address: 10.1.10.2/24 }, { segment: db, address: 10.1.20.2/24 }]
    routes: [{ prefix: 0.0.0.0/0, via: 10.1.10.9 }]
  - { name: h1, kind: host, ports: [{ name: up, trunk: [10, 20] }] }
links: [{ a: h1/up, b: r1/p1 }]
gateways: [{ name: web, segment: web, kind: hsrp, address: 10.1.10.1, members: [{ device: r1 }] }]
endpoints:
  - { name: shop, device: h1, nics: [{ segment: web, addresses: [10.1.10.50, "fe80::1"] }] }
  - { name: sql, device: h1, nics: [{ segment: db, addresses: 10.1.20.50 }] }
flows: [{ from: shop, to: sql, rate: 1M }]
