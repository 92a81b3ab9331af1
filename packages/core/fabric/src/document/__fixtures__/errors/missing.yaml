segments:
  - { vlan: 10 }
devices:
  - { name: sw1, ports: [{ trunk: all }] }
links:
  - { a: sw1/p1 }
gateways:
  - { name: web, segment: web, kind: vrrp }
flows:
  - { from: web01, to: db01 }
