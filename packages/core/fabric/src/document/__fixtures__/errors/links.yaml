sites: [dc1, dc2]
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up0, trunk: all }, { name: up1, trunk: all }] }
  - { name: sw1, kind: switch, site: dc1, ports: [{ name: p1, trunk: all }, { name: p2, trunk: all }, { name: p3, trunk: all }] }
  - { name: sw2, kind: switch, site: dc1, ports: [{ name: p1, trunk: all }, { name: p2, trunk: all }, { name: p3, trunk: all }] }
links:
  - { a: h1/up0, b: sw1/p1 }
  - { a: h1/up1, b: sw1/p1 }
  - { a: sw1/p2, b: sw2/p2, kind: wire, dci: { technology: otv } }
  - { a: sw1/p3, b: sw2/p3, kind: peer-link }
  - { a: sw2/p1, b: sw2/p1 }
endpoints:
  - { name: san, kind: server, device: sw1, port: p2 }
