sites: [dc1, dc1]
segments:
  - { name: web, vlan: 10, vni: 10010 }
  - { name: db, vlan: 20, vni: 10010 }
  - { name: web, vlan: 30 }
devices:
  - name: h1
    kind: host
    ports: [{ name: up0, trunk: all }, { name: up0, trunk: all }]
    networks: [{ name: prod, vlan: 10 }, { name: prod, vlan: 20 }]
    shaping: [{ class: vm }, { class: vm }]
  - { name: h1, kind: host }
gateways:
  - { name: gw, segment: web, kind: static, address: 10.1.10.1, members: [h1] }
  - { name: gw, segment: db, kind: anycast, address: 10.1.20.1, members: [h1, h1] }
services:
  - { name: fw, kind: firewall, device: h1 }
  - { name: fw, kind: firewall, device: h1, cluster: fw }
endpoints:
  - { name: web01, device: h1 }
  - { name: web02, device: h1 }
  - { name: web01, device: h1 }
flows:
  - { from: web01, to: web02, rate: 1M }
  - { from: web01, to: web02, rate: 2M }
hostRoutes:
  - { segment: web, mode: vmto, ingress: [dc1, dc1] }
  - { segment: web, mode: prefix, ingress: [dc1] }
clusters:
  - { name: c1, hosts: [h1, h1] }
  - { name: c1, hosts: h1 }
