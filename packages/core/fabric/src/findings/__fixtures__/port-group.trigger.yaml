# moves: web01 -> esx14
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: voice, vlan: 210, subnets: [10.1.210.0/24] }
devices:
  - name: esx07
    kind: host
    ports: [{ name: up0, trunk: [web, voice] }]
    networks: [{ name: web-prod, vlan: web, policy: { promiscuous: no } }, { name: old, vlan: voice }]
  - name: esx14
    kind: host
    ports: [{ name: up0, trunk: [web, voice] }]
    networks: [{ name: web-prod, vlan: voice, policy: { promiscuous: no } }]
  - { name: leaf1, kind: switch, ports: [{ name: Eth1, trunk: [web, voice] }, { name: Eth2, trunk: [web, voice] }] }
links:
  - { a: esx07/up0, b: leaf1/Eth1 }
  - { a: esx14/up0, b: leaf1/Eth2 }
endpoints:
  - { name: web01, device: esx07, nics: [{ segment: web, network: web-prod, addresses: [10.1.120.11] }] }
clusters:
  - { name: prod, hosts: [esx07, esx14] }
