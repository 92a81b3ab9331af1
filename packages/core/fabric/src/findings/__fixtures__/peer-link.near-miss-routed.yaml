segments: [{ name: web, vlan: 10 }, { name: underlay, vlan: 4094 }]
devices:
  - { name: leaf1, kind: switch, mlag: esi, ports: [{ name: p1, trunk: [10], lag: ae1 }, { name: p9, access: 4094, routed: yes }] }
  - { name: leaf2, kind: switch, mlag: esi, ports: [{ name: p1, trunk: [10], lag: ae1 }, { name: p9, access: 4094, routed: yes }] }
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [10], lag: bond }, { name: up1, trunk: [10], lag: bond }] }
links: [{ a: leaf1/p9, b: leaf2/p9 }, { a: h1/up0, b: leaf1/p1 }, { a: h1/up1, b: leaf2/p1 }]
