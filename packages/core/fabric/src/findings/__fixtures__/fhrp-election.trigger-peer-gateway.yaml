# The switch pair drops frames that a storage system sends to the MAC address of the other switch.
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [web], lag: bond0 }, { name: up1, trunk: [web], lag: bond0 }] }
  - { name: n7k1, kind: switch, mlag: pair, ports: [{ name: h1, trunk: [web], lag: po1 }, { name: peer, trunk: [web] }], interfaces: [{ segment: web, address: 10.1.120.2/24 }] }
  - { name: n7k2, kind: switch, mlag: pair, ports: [{ name: h1, trunk: [web], lag: po1 }, { name: peer, trunk: [web] }], interfaces: [{ segment: web, address: 10.1.120.3/24 }] }
links:
  - { a: h1/up0, b: n7k1/h1 }
  - { a: h1/up1, b: n7k2/h1 }
  - { a: n7k1/peer, b: n7k2/peer, kind: peer-link }
gateways:
  - { name: web-gw, segment: web, kind: mlag, address: 10.1.120.1, mac: "00:00:0c:07:ac:78", peerGateway: no, members: [n7k1, n7k2] }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
