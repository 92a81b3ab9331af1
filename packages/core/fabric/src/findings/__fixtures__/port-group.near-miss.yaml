# moves: web01 -> esx14
# The network label has another VLAN number in the other site, but means the same segment.
sites: [dc1, dc2]
segments:
  - { name: web, vlan: 120, vlanBySite: { dc2: 720 }, subnets: [10.1.120.0/24] }
devices:
  - name: esx07
    kind: host
    site: dc1
    ports: [{ name: up0, trunk: [web] }]
    networks: [{ name: web-prod, vlan: web, policy: { promiscuous: no } }]
  - name: esx14
    kind: host
    site: dc2
    ports: [{ name: up0, trunk: [web] }]
    networks: [{ name: web-prod, vlan: web, policy: { promiscuous: no } }]
  - { name: leaf1, kind: switch, site: dc1, ports: [{ name: Eth1, trunk: [web] }, { name: Eth9, trunk: [web] }] }
  - { name: leaf2, kind: switch, site: dc2, ports: [{ name: Eth1, trunk: [web] }, { name: Eth9, trunk: [web] }] }
links:
  - { a: esx07/up0, b: leaf1/Eth1 }
  - { a: esx14/up0, b: leaf2/Eth1 }
  - { a: leaf1/Eth9, b: leaf2/Eth9, kind: dci, latency: 2ms, dci: { technology: vpls, floodsUnknownUnicast: yes } }
endpoints:
  - { name: web01, device: esx07, nics: [{ segment: web, network: web-prod, addresses: [10.1.120.11] }] }
clusters:
  - { name: prod, hosts: [esx07, esx14] }
