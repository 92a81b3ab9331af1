segments:
  - { name: web, vlan: 10, subnets: [10.1.10.1/24, 10.1.11.0, 10.1.300.0/24] }
devices:
  - name: r1
    kind: router
    interfaces:
      - { segment: web, address: 10.1.10.2 }
      - { segment: web, address: 2001:db8::2 }
    routes: [{ prefix: default, via: 10.1.10.1/24 }]
    vtep: { address: 10.255.0.256 }
endpoints:
  - name: web01
    device: h1
    nics: [{ segment: web, mac: 52:54:00:12:34, addresses: 10.1.10.5/24 }]
