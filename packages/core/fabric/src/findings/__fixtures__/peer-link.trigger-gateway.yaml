segments: [{ name: web, vlan: 10 }, { name: db, vlan: 20 }]
devices:
  - { name: agg1, kind: switch, platform: nx-os, mlag: pair, ports: [{ name: Ethernet1/1, trunk: all }] }
  - { name: agg2, kind: switch, platform: nx-os, mlag: pair, ports: [{ name: Ethernet1/1, trunk: [20] }] }
links: [{ a: agg1/Ethernet1/1, b: agg2/Ethernet1/1, kind: peer-link }]
gateways:
  - { name: web, segment: web, kind: hsrp, address: 10.1.10.1, members: [{ device: agg1 }, { device: agg2 }] }
