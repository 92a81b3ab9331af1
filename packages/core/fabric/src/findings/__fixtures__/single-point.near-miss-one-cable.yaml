# moves: web01 -> kvm2
# kvm1 has only one uplink, too, but no other endpoint of web is described.
segments: [{ name: web, vlan: 10 }]
devices:
  - { name: kvm1, kind: host, ports: [{ name: e0, trunk: [10] }] }
  - { name: kvm2, kind: host, ports: [{ name: e0, trunk: [10] }] }
  - { name: sw1, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p2, trunk: [10] }] }
  - { name: sw2, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p2, access: 10 }] }
links:
  - { a: kvm1/e0, b: sw1/p1 }
  - { a: kvm2/e0, b: sw2/p1 }
endpoints:
  - { name: web01, device: kvm1, nics: [{ segment: web }] }
