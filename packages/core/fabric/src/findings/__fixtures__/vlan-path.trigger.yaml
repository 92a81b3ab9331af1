# moves: web01 -> esx14
# The VLAN is missing on one end of the trunk to the target's leaf.
sites: [dc1]
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: db, vlan: 130, subnets: [10.1.130.0/24] }
devices:
  - { name: esx07, kind: host, site: dc1, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: esx14, kind: host, site: dc1, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: leaf1, kind: switch, site: dc1, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [web, db] }] }
  - { name: leaf3, kind: switch, site: dc1, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [db] }] }
  - { name: spine1, kind: switch, site: dc1, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth3, trunk: [web, db] }] }
links:
  - { a: esx07/up0, b: leaf1/Eth1 }
  - { a: esx14/up0, b: leaf3/Eth1 }
  - { a: leaf1/Eth7, b: spine1/Eth1 }
  - { a: leaf3/Eth7, b: spine1/Eth3 }
gateways:
  - { name: web-gw, segment: web, kind: static, address: 10.1.120.1, members: [spine1] }
endpoints:
  - { name: web01, device: esx07, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web02, device: esx07, nics: [{ segment: web, addresses: [10.1.120.12] }] }
