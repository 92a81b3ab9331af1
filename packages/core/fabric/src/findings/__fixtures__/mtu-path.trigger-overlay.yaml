# VXLAN adds 50 bytes to each packet, and one port of the underlay has only the MTU of the VMs.
segments:
  - { name: east, vlan: 11, vrf: shop, subnets: 10.20.1.0/24, mtu: 1500 }
  - { name: west, vlan: 12, vrf: shop, subnets: 10.20.2.0/24 }
  - { name: core, vlan: 900, subnets: 10.99.0.0/30 }
devices:
  - { name: ha, kind: host, ports: [{ name: e0, access: 11, mtu: 1500 }] }
  - { name: hb, kind: host, ports: [{ name: e0, access: 12, mtu: 1500 }] }
  - name: leaf1
    kind: switch
    ports: [{ name: p1, access: 11, mtu: 9214 }, { name: up, access: 900, routed: yes, mtu: 1500 }]
    interfaces: [{ segment: east, address: 10.20.1.1/24 }, { segment: core, address: 10.99.0.1/30 }]
    vtep: { address: 10.99.9.1, irb: symmetric }
  - name: leaf2
    kind: switch
    ports: [{ name: p1, access: 12, mtu: 9214 }, { name: up, access: 900, routed: yes, mtu: 9214 }]
    interfaces: [{ segment: west, address: 10.20.2.1/24 }, { segment: core, address: 10.99.0.2/30 }]
    vtep: { address: 10.99.9.2, irb: symmetric }
links: [{ a: ha/e0, b: leaf1/p1 }, { a: hb/e0, b: leaf2/p1 }, { a: leaf1/up, b: leaf2/up }]
endpoints:
  - { name: a, kind: server, device: ha, nics: [{ segment: east, addresses: 10.20.1.10 }] }
  - { name: b, kind: server, device: hb, nics: [{ segment: west, addresses: 10.20.2.10 }] }
