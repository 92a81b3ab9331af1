# moves: web -> s2
# The router between the VMs stays in the old site. If both VMs moved, their traffic would cross the interconnect twice.
sites: [n, s]
segments: [{ name: app, vlan: 10, subnets: 10.0.10.0/24 }, { name: db, vlan: 30, subnets: 10.0.30.0/24 }]
devices:
  - { name: n1, kind: host, site: n, ports: [{ name: e0, trunk: all }] }
  - { name: s1, kind: host, site: s, ports: [{ name: e0, trunk: all }] }
  - { name: s2, kind: host, site: s, ports: [{ name: e0, trunk: all }] }
  - name: r
    kind: switch
    site: n
    platform: junos
    ports: [{ name: xe-0/0/1, trunk: [10, 30] }, { name: xe-0/0/2, trunk: [10] }, { name: xe-0/0/3, trunk: [10, 30] }]
    interfaces: [{ segment: app, address: 10.0.10.1/24 }, { segment: db, address: 10.0.30.1/24 }]
links: [{ a: n1/e0, b: r/xe-0/0/1 }, { a: s1/e0, b: r/xe-0/0/2, latency: 2ms, kind: dci }, { a: s2/e0, b: r/xe-0/0/3, latency: 2ms, kind: dci }]
endpoints:
  - { name: web, device: n1, nics: [{ segment: app, addresses: 10.0.10.5 }] }
  - { name: sql, device: n1, nics: [{ segment: db, addresses: 10.0.30.5 }] }
flows: [{ from: sql, to: web, rate: 300M }]
