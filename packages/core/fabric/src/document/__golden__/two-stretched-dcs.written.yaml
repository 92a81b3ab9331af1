sites: [dc1, dc2, provider]
segments:
  - { name: web, vlan: 10, vlanBySite: { dc2: 110 }, sites: [dc1, dc2], vrf: prod, subnets: [10.1.10.0/24] }
  - { name: backup, vlan: 110, sites: [dc1], vrf: backup, subnets: [10.1.10.0/24] }
  - { name: wan, vlan: 900, subnets: [172.16.0.0/28] }
devices:
  - name: edge1
    kind: router
    site: dc1
    ports:
      - { name: e1, trunk: [10, 110, 900] }
      - { name: otv1, trunk: [10] }
      - { name: wan, access: 900 }
    interfaces:
      - { segment: web, address: 10.1.10.2/24 }
      - { segment: wan, address: 172.16.0.2/28 }
    routes: [{ prefix: 0.0.0.0/0, via: 172.16.0.1 }]
  - name: edge2
    kind: router
    site: dc2
    ports:
      - { name: e1, trunk: [110, 900] }
      - { name: otv1, trunk: [110] }
    interfaces: [{ segment: wan, address: 172.16.0.3/28 }]
    routes: [{ prefix: 0.0.0.0/0, via: 172.16.0.1, metric: 20 }]
  - name: internet
    kind: external
    site: provider
    ports: [{ name: p1, access: 900 }]
  - name: kvm1
    kind: host
    site: dc1
    ports: [{ name: up0, trunk: [10, 110] }]
  - name: kvm2
    kind: host
    site: dc2
    ports: [{ name: up0, trunk: [110] }]
    announces: no
links:
  - { a: kvm1/up0, b: edge1/e1, capacity: 40G, latency: 10us }
  - { a: kvm2/up0, b: edge2/e1, capacity: 40G, latency: 10us }
  - { a: edge1/wan, b: internet/p1, capacity: 1G, latency: 4ms }
  - a: edge1/otv1
    b: edge2/otv1
    capacity: 10G
    latency: 4.1ms
    dci: { technology: otv, overheadBytes: 42, floodsUnknownUnicast: no, carriesBpdus: no }
    filters: { hello: yes, virtualMac: unknown, gatewayArp: yes, gateways: [web] }
    moveBudget: { moves: 1, rate: 5G }
gateways:
  - name: web
    segment: web
    kind: hsrp
    address: 10.1.10.1
    mac: 00:00:0c:9f:f0:0a
    group: 10
    holdMs: 10000
    members:
      - { device: edge1, address: 10.1.10.2, priority: 110 }
      - { device: edge2, address: 10.1.10.3, up: no }
hostRoutes:
  - segment: web
    mode: lisp-extended
    ingress:
      - { site: dc1, metric: 10 }
      - dc2
    convergeMs: 1500
services:
  - { name: fw1, kind: firewall, device: edge1, stateful: yes, cluster: edge, syncsState: no }
  - { name: fw2, kind: firewall, device: edge2, cluster: edge }
endpoints:
  - { name: web01, device: kvm1, nics: [{ segment: web, addresses: [10.1.10.50], gateway: web }] }
  - { name: web02, device: kvm2 }
  - { name: client, kind: external, device: internet, nics: [{ segment: wan, addresses: [172.16.0.9] }] }
flows:
  - { from: client, to: web01, rate: 410M, reverseRate: 2G, state: new, via: [edge] }
