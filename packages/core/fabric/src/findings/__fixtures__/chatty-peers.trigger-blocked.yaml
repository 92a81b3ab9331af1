# moves: web -> s1
# The segment of proxy does not exist in the other site, so the advice must not propose to move proxy there.
sites: [north, south]
segments:
  - { name: app, vlan: 10, subnets: 10.0.10.0/24 }
  - { name: dmz, vlan: 30, sites: north, subnets: 10.0.30.0/24 }
devices:
  - { name: n1, kind: host, site: north, ports: [{ name: e0, trunk: [10, 30] }] }
  - { name: s1, kind: host, site: south, ports: [{ name: e0, trunk: [10] }] }
  - name: r
    kind: switch
    site: north
    ports: [{ name: p1, trunk: [10, 30] }, { name: p2, trunk: [10] }]
    interfaces: [{ segment: app, address: 10.0.10.1/24 }, { segment: dmz, address: 10.0.30.1/24 }]
links: [{ a: n1/e0, b: r/p1 }, { a: s1/e0, b: r/p2, latency: 2ms, kind: dci }]
gateways:
  - { name: app, segment: app, kind: static, address: 10.0.10.1, members: [r] }
  - { name: dmz, segment: dmz, kind: static, address: 10.0.30.1, members: [r] }
endpoints:
  - { name: web, device: n1, nics: [{ segment: app, addresses: 10.0.10.5 }] }
  - { name: proxy, device: n1, nics: [{ segment: dmz, addresses: 10.0.30.5 }] }
flows: [{ from: proxy, to: web, rate: 300M }]
