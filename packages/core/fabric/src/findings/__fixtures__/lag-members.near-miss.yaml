# A disabled member and a member of another group may have different settings.
# moves: web01 -> h9
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [120] }] }
  - { name: h9, kind: host, ports: [{ name: up0, trunk: [120] }] }
  - name: leaf1
    kind: switch
    ports: [{ name: h1, trunk: [120] }, { name: h9, trunk: [120] }, { name: Eth1, trunk: [10, 120], lag: Po1, mtu: 9000 }, { name: Eth2, trunk: [120, 10], lag: Po1, mtu: 9000 }, { name: Eth3, trunk: [10, 120], lag: Po1, enabled: false, mtu: 1500 }, { name: Eth4, trunk: [10], lag: Po2, mtu: 1500 }]
links:
  - { a: h1/up0, b: leaf1/h1 }
  - { a: h9/up0, b: leaf1/h9 }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web09, device: h9, nics: [{ segment: web, addresses: [10.1.120.19] }] }
