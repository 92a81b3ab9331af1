sites: [here, there]
segments:
  - { name: web, vlan: 10, subnets: [10.10.0.0/24] }
  - { name: db, vlan: 30, subnets: [10.30.0.0/24] }
devices:
  - { name: ada, kind: host, site: here, ports: [{ name: up0, trunk: all }] }
  - { name: edsger, kind: host, site: here, ports: [{ name: up0, trunk: all }] }
  - { name: grace, kind: host, site: there, ports: [{ name: up0, trunk: all }] }
  - name: switch
    kind: switch
    site: here
    ports:
      - { name: to-ada, trunk: all }
      - { name: to-edsger, trunk: all }
      - { name: to-grace, trunk: all }
      - { name: core, trunk: all }
  - name: router
    kind: router
    site: here
    ports: [{ name: rack, trunk: all }]
    interfaces:
      - { segment: web, address: 10.10.0.1/24 }
      - { segment: db, address: 10.30.0.1/24 }
links:
  - { a: ada/up0, b: switch/to-ada, latency: 5us }
  - { a: edsger/up0, b: switch/to-edsger, latency: 5us }
  - { a: grace/up0, b: switch/to-grace, kind: dci, latency: 4ms }
  - { a: switch/core, b: router/rack, capacity: 10G, latency: 5us }
gateways:
  - { name: web-gw, segment: web, kind: static, address: 10.10.0.1, members: [{ device: router }] }
  - { name: db-gw, segment: db, kind: static, address: 10.30.0.1, members: [{ device: router }] }
endpoints:
  - { name: web, device: ada, memoryMiB: 2048, nics: [{ segment: web, addresses: [10.10.0.5] }] }
  - { name: db, device: grace, memoryMiB: 4096, nics: [{ segment: db, addresses: [10.30.0.5] }] }
flows:
  - { name: queries, from: web, to: db, rate: 20M, reverseRate: 200M }
