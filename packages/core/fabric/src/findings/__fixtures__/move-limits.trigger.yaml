# moves: vm1 -> h2, vm2 -> h2, vm3 -> h2
# options: { concurrentMoves: 3 }
# The latency is too high, and the bandwidth is too low for three concurrent migrations.
sites: [dc1, dc2]
segments:
  - { name: web, vlan: 120, subnets: [10.1.120.0/24] }
  - { name: db, vlan: 130, subnets: [10.1.130.0/24] }
  - { name: transit1, vlan: 901, sites: [dc1], subnets: [10.9.1.0/24] }
  - { name: transit2, vlan: 902, sites: [dc2], subnets: [10.9.2.0/24] }
  - { name: migration, vlan: 20, subnets: [10.0.20.0/24] }
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up0, trunk: all }], migration: { segment: migration, address: 10.0.20.1 } }
  - { name: h2, kind: host, site: dc2, ports: [{ name: up0, trunk: all }], migration: { segment: migration, address: 10.0.20.2 } }
  - name: agg1
    kind: switch
    site: dc1
    ports: [{ name: h1, trunk: all }, { name: dci, trunk: [web, db, migration] }, { name: wan, access: transit1 }]
    interfaces:
      - { segment: web, address: 10.1.120.2/24 }
      - { segment: db, address: 10.1.130.2/24 }
      - { segment: transit1, address: 10.9.1.2/24 }
    routes: [{ prefix: 0.0.0.0/0, via: 10.9.1.1 }]
  - name: agg2
    kind: switch
    site: dc2
    ports: [{ name: h2, trunk: all }, { name: dci, trunk: [web, db, migration] }, { name: wan, access: transit2 }]
    interfaces:
      - { segment: web, address: 10.1.120.3/24 }
      - { segment: db, address: 10.1.130.3/24 }
      - { segment: transit2, address: 10.9.2.2/24 }
    routes: [{ prefix: 0.0.0.0/0, via: 10.9.2.1 }]
  - name: inet
    kind: external
    ports: [{ name: dc1, access: transit1 }, { name: dc2, access: transit2 }]
    interfaces:
      - { segment: transit1, address: 10.9.1.1/24 }
      - { segment: transit2, address: 10.9.2.1/24 }
links:
  - { a: h1/up0, b: agg1/h1, capacity: 25G, latency: 5us }
  - { a: h2/up0, b: agg2/h2, capacity: 25G, latency: 5us }
  - { a: agg1/wan, b: inet/dc1, capacity: 10G, latency: 1ms }
  - { a: agg2/wan, b: inet/dc2, capacity: 10G, latency: 1ms }
  - { a: agg1/dci, b: agg2/dci, kind: dci, latency: 81ms, capacity: 10G, moveBudget: { rate: 600M }, filters: { hello: yes, virtualMac: yes, gatewayArp: yes } }
gateways:
  - name: web-gw
    segment: web
    kind: hsrp
    group: 10
    address: 10.1.120.1
    members: [{ device: agg1, address: 10.1.120.2, priority: 110, preempts: yes }, { device: agg2, address: 10.1.120.3, preempts: yes }]
  - name: db-gw
    segment: db
    kind: hsrp
    group: 20
    address: 10.1.130.1
    members: [{ device: agg1, address: 10.1.130.2, priority: 110, preempts: yes }, { device: agg2, address: 10.1.130.3, preempts: yes }]
endpoints:
  - { name: vm1, device: h1, memoryMiB: 4096, nics: [{ segment: web, addresses: [10.1.120.41] }] }
  - { name: vm2, device: h1, memoryMiB: 4096, nics: [{ segment: web, addresses: [10.1.120.42] }] }
  - { name: vm3, device: h1, memoryMiB: 4096, nics: [{ segment: web, addresses: [10.1.120.43] }] }
