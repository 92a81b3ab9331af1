sites: [dc1, dc2]
segments:
  - { name: web, vlan: 10, sites: [dc1, dc3], vlanBySite: { dc22: 20 } }
devices:
  - name: kvm1
    kind: host
    site: dc11
    ports: [{ name: up0, trunk: [webb] }]
    interfaces: [{ segment: wbe, address: 10.1.10.2/24 }]
    migration: { segment: vmotion, address: 10.1.99.1 }
  - { name: kvm2, kind: host, site: dc1, ports: [{ name: up0, trunk: all }] }
links:
  - { a: kvm1/up1, b: kmv2/up0, filters: { hello: yes, gateways: [gw] } }
gateways:
  - { name: web-gw, segment: web, kind: vrrp, address: 10.1.10.1, intendedActive: kvm1, members: [kvm2, kvm3] }
hostRoutes:
  - { segment: db, mode: vmto, ingress: [{ site: dc9 }] }
services:
  - { name: fw1, kind: firewall, device: fw-1, cluster: edge }
endpoints:
  - name: web01
    device: kvm3
  - name: web02
    device: kvm2
    port: vnet0
    nics: [{ segment: web, gateway: webgw, forwarder: kvm2 }]
  - name: web03
    device: kvm2
    nics: [{ segment: web, forwarder: kvm1 }]
flows:
  - { from: web1, to: web02, rate: 1M, via: [edge, fw2] }
clusters:
  - { name: c1, hosts: [kvm1, kvm9] }
