# The connection between the two switches is not described.
segments: [{ name: lan, vlan: 10 }]
devices:
  - { name: h1, kind: host, ports: [{ name: e0, trunk: [10] }] }
  - { name: h2, kind: host, ports: [{ name: e0, trunk: [10] }] }
  - { name: sw1, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p24, trunk: [10], cable: unknown }] }
  - { name: sw2, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p24, trunk: [10], cable: unknown }] }
links: [{ a: h1/e0, b: sw1/p1 }, { a: h2/e0, b: sw2/p1 }]
endpoints:
  - { name: a, device: h1, nics: [{ segment: lan }] }
  - { name: b, device: h2, nics: [{ segment: lan }] }
