segments:
  - { name: web, vlan: 10, subnets: 10.1.10.0/24 }
  - { name: db, vlan: 20, subnets: 10.1.20.0/24 }
devices:
  - { name: r1, kind: router, interfaces: [{ segment: web, address: 10.1.10.2/24 }] }
  - { name: r2, kind: router }
  - { name: h1, kind: host }
gateways:
  - name: web
    segment: web
    kind: vrrp
    group: 0
    address: 10.1.10.1
    members: [{ device: r1, address: 10.1.10.9 }, { device: r2, address: 10.1.10.9 }]
  - { name: db, segment: db, kind: static, group: 3, address: 10.1.20.1, members: [r1, r2] }
  - { name: db-pair, segment: db, kind: mlag, address: 10.1.20.1, members: [r1, r2] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, gateway: db }] }
