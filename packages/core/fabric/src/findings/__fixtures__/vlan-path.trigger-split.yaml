# moves: web01 -> h2
# The VLAN is missing between two switches, and each has a member of the gateway. No flows are known.
sites: [dc1]
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: db, vlan: 130, subnets: [10.1.130.0/24] }
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up0, trunk: [web, db] }] }
  - { name: h2, kind: host, site: dc1, ports: [{ name: up0, trunk: [web, db] }] }
  - name: agg1
    kind: switch
    site: dc1
    ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [web, db] }]
    interfaces: [{ segment: web, address: 10.1.120.2/24 }]
  - name: agg2
    kind: switch
    site: dc1
    ports: [{ name: Eth1, trunk: [web, db] }, { name: Eth7, trunk: [db] }]
    interfaces: [{ segment: web, address: 10.1.120.3/24 }]
links:
  - { a: h1/up0, b: agg1/Eth1 }
  - { a: h2/up0, b: agg2/Eth1 }
  - { a: agg1/Eth7, b: agg2/Eth7 }
gateways:
  - name: web-gw
    segment: web
    kind: hsrp
    group: 10
    address: 10.1.120.1
    members: [{ device: agg1, address: 10.1.120.2, priority: 110 }, { device: agg2, address: 10.1.120.3 }]
endpoints:
  - { name: web01, device: h1, nics: [{ segment: web, addresses: [10.1.120.11] }] }
  - { name: web02, device: h1, nics: [{ segment: web, addresses: [10.1.120.12] }] }
