# moves: web01 -> h2
# The port to the target is unread: a warning, not a block.
sites: [dc1]
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up0, trunk: [web] }] }
  - { name: h2, kind: host, site: dc1, ports: [{ name: up0, trunk: [web] }] }
  - name: sw1
    kind: switch
    site: dc1
    ports: [{ name: p1, trunk: [web] }, { name: p2, unread: no answer from its management address }]
links:
  - { a: h1/up0, b: sw1/p1 }
  - { a: h2/up0, b: sw1/p2 }
gateways:
  - { name: web-gw, segment: web, kind: static, address: 10.1.120.1, members: [sw1] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
