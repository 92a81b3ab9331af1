# moves: web01 -> esx14, web02 -> esx14
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
devices:
  - name: esx07
    kind: host
    ports: [{ name: up0, trunk: [web] }]
    networks: [{ name: web-prod, vlan: web, policy: { promiscuous: yes } }, { name: web-test, vlan: web }]
  - name: esx14
    kind: host
    ports: [{ name: up0, trunk: [web] }]
    networks: [{ name: web-prod, vlan: web, policy: { promiscuous: no } }]
  - { name: leaf1, kind: switch, ports: [{ name: Eth1, trunk: [web] }, { name: Eth2, trunk: [web] }] }
links:
  - { a: esx07/up0, b: leaf1/Eth1 }
  - { a: esx14/up0, b: leaf1/Eth2 }
endpoints:
  - { name: web01, device: esx07, nics: [{ segment: web, network: web-prod, addresses: [10.1.120.11] }] }
  - { name: web02, device: esx07, nics: [{ segment: web, network: web-test, addresses: [10.1.120.12] }] }
