# The same VLAN number and the same MAC address in two segments that are not connected.
sites: [dc1, dc2]
segments:
  - { name: web, vlan: 120, sites: [dc1], subnets: [10.1.120.0/24] }
  - { name: voice, vlan: 120, sites: [dc2], subnets: [10.2.120.0/24] }
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up0, trunk: [web] }] }
  - { name: h2, kind: host, site: dc2, ports: [{ name: up0, trunk: [voice] }] }
  - { name: sw1, kind: switch, site: dc1, ports: [{ name: p1, trunk: [web] }, { name: dci, trunk: [120] }] }
  - { name: sw2, kind: switch, site: dc2, ports: [{ name: p1, trunk: [voice] }, { name: dci, trunk: [] }] }
links:
  - { a: h1/up0, b: sw1/p1 }
  - { a: h2/up0, b: sw2/p1 }
  - { a: sw1/dci, b: sw2/dci, kind: dci, dci: { technology: dark-fibre } }
gateways:
  - { name: web-gw, segment: web, kind: vrrp, group: 10, address: 10.1.120.1, members: [sw1] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, mac: "52:54:00:00:00:01", addresses: [10.1.120.11] }] }
  - { name: tel01, device: h2, nics: [{ segment: voice, mac: "52:54:00:00:00:01", addresses: [10.2.120.11] }] }
