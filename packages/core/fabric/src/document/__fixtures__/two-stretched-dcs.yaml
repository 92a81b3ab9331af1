# Two data centres. OTV extends the web segment under another VLAN number, and HSRP hellos are filtered between the sites.
defaults: { capacity: 40G, latency: 10us }
sites: [dc1, { name: dc2 }, provider]
segments:
  - { name: web, vlan: 10, vlanBySite: { dc2: 110 }, sites: [dc1, dc2], subnets: 10.1.10.0/24, vrf: prod }
  - { name: backup, vlan: 110, sites: dc1, subnets: 10.1.10.0/24, vrf: backup }
  - { name: wan, vlan: 900, subnets: 172.16.0.0/28 }
devices:
  - name: edge1
    kind: router
    site: dc1
    ports: [{ name: e1, trunk: [web, backup, wan] }, { name: otv1, trunk: [web] }, { name: wan, access: wan }]
    interfaces: [{ segment: web, address: 10.1.10.2/24 }, { segment: wan, address: 172.16.0.2/28 }]
    routes: [{ prefix: 0.0.0.0/0, via: 172.16.0.1 }]
  - name: edge2
    kind: router
    site: dc2
    ports: [{ name: e1, trunk: [web, wan] }, { name: otv1, trunk: [web] }]
    interfaces: [{ segment: wan, address: 172.16.0.3/28 }]
    routes: [{ prefix: 0.0.0.0/0, via: 172.16.0.1, metric: 20 }]
  - { name: internet, kind: external, site: provider, ports: [{ name: p1, access: wan }] }
  - { name: kvm1, kind: host, site: dc1, ports: [{ name: up0, trunk: [web, backup] }] }
  - { name: kvm2, kind: host, site: dc2, ports: [{ name: up0, trunk: [web] }], announces: no }
links:
  - { a: kvm1/up0, b: edge1/e1 }
  - { a: kvm2/up0, b: edge2/e1 }
  - { a: edge1/wan, b: internet/p1, capacity: 1G, latency: 4ms }
  - a: edge1/otv1
    b: edge2/otv1
    capacity: 10G
    latency: 4.1ms
    dci: { technology: otv, overheadBytes: 42, floodsUnknownUnicast: no, carriesBpdus: no }
    filters: { hello: yes, virtualMac: unknown, gatewayArp: true, gateways: web }
    moveBudget: { moves: 1, rate: 5G }
gateways:
  - name: web
    segment: web
    kind: hsrp
    group: 10
    address: 10.1.10.1
    mac: 0000.0c9f.f00a
    holdMs: 10000
    members:
      - { device: edge1, address: 10.1.10.2, priority: 110 }
      - { device: edge2, address: 10.1.10.3, up: no }
hostRoutes:
  - { segment: web, mode: lisp-extended, ingress: [{ site: dc1, metric: 10 }, dc2], convergeMs: 1500 }
services:
  - { name: fw1, kind: firewall, device: edge1, stateful: yes, cluster: edge, syncsState: no }
  - { name: fw2, kind: firewall, device: edge2, cluster: edge }
endpoints:
  - { name: web01, device: kvm1, nics: [{ segment: web, addresses: 10.1.10.50, gateway: web }] }
  - { name: web02, device: kvm2 }
  - { name: client, kind: external, device: internet, nics: [{ segment: wan, addresses: 172.16.0.9 }] }
flows:
  - { from: client, to: web01, rate: 410M, reverseRate: 2G, via: [edge], state: new }
