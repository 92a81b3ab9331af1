# Allowing only the VLAN would open a path that drops full-size packets.
segments: [{ name: store, vlan: 30, mtu: 9000 }]
devices:
  - { name: h1, kind: host, ports: [{ name: e0, trunk: [30], mtu: 9000 }] }
  - { name: h2, kind: host, ports: [{ name: e0, trunk: [30], mtu: 9000 }] }
  - name: sw1
    kind: switch
    platform: eos
    ports: [{ name: Et1, trunk: [30], mtu: 9214 }, { name: Et2, trunk: [10], mtu: 1500 }]
links: [{ a: h1/e0, b: sw1/Et1 }, { a: h2/e0, b: sw1/Et2 }]
endpoints:
  - { name: a, device: h1, nics: [{ segment: store }] }
  - { name: b, device: h2, nics: [{ segment: store }] }
