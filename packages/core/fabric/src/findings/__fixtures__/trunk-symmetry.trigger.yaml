# The two ends of the trunk have different lists of VLANs.
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: db, vlan: 130, subnets: [10.1.130.0/24] }
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: all }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: all }] }
  - { name: leaf3, kind: switch, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [web, 130, 131], native: 1 }] }
  - { name: spine1, kind: switch, ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth3, trunk: [130, 210], native: 5 }] }
links:
  - { a: h1/up0, b: leaf3/Eth1 }
  - { a: h2/up0, b: spine1/Eth1 }
  - { a: leaf3/Eth7, b: spine1/Eth3 }
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web02, device: h2, nics: [{ segment: web, addresses: [10.1.120.12] }] }
