# moves: shop -> west-host
sites: [east, west]
segments: [{ name: web, vlan: 10, subnets: 10.1.10.0/24 }]
devices:
  - { name: east-core, kind: switch, site: east, ports: [{ name: down, trunk: [10] }, { name: dci, trunk: [10] }] }
  - { name: west-core, kind: switch, site: west, ports: [{ name: down, trunk: [10] }, { name: dci, trunk: [10] }] }
  - { name: east-host, kind: host, site: east, ports: [{ name: up, trunk: [10] }] }
  - { name: west-host, kind: host, site: west, ports: [{ name: up, trunk: [10] }] }
links:
  - { a: east-host/up, b: east-core/down }
  - { a: west-host/up, b: west-core/down }
  - { a: east-core/dci, b: west-core/dci, kind: dci }
gateways:
  - name: web
    segment: web
    kind: hsrp
    group: 1
    address: 10.1.10.1
    members: [{ device: east-core, priority: 120, preempts: yes }, { device: west-core }]
endpoints: [{ name: shop, device: east-host, nics: [{ segment: web }] }]
