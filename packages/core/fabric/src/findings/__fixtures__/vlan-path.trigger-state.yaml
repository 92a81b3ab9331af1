# One host is disconnected now. Another one would be if a VM were started there.
sites: [dc1]
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up0, trunk: all }] }
  - { name: h2, kind: host, site: dc1, ports: [{ name: up0, trunk: all }] }
  - { name: h3, kind: host, site: dc1, ports: [{ name: up0, trunk: all }] }
  - name: sw1
    kind: switch
    site: dc1
    ports: [{ name: p1, trunk: [web] }, { name: p2, trunk: [10] }, { name: p3, access: 10 }]
links:
  - { a: h1/up0, b: sw1/p1 }
  - { a: h2/up0, b: sw1/p2 }
  - { a: h3/up0, b: sw1/p3 }
gateways:
  - { name: web-gw, segment: web, kind: static, address: 10.1.120.1, members: [sw1] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web02, device: h2, nics: [{ segment: web, addresses: [10.1.120.12] }] }
  - { name: web03, device: h2, nics: [{ segment: web, addresses: [10.1.120.13] }] }
clusters:
  - { name: prod, hosts: [h1, h2, h3] }
