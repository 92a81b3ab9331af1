sites: [dc1]
segments:
  - { name: web, vlan: 10, vni: 10010, vrf: tenant-a, subnets: [2001:db8:10::/64, 10.1.10.0/24] }
  - { name: db, vlan: 20, vni: 10020, vrf: tenant-a, subnets: [10.1.20.0/24] }
  - { name: underlay, vlan: 4000, subnets: [10.0.0.0/24] }
devices:
  - name: spine1
    kind: router
    site: dc1
    platform: eos
    ports:
      - { name: Ethernet1/1, access: 4000, mtu: 9216 }
      - { name: Ethernet2/1, access: 4000, mtu: 9216 }
      - { name: Ethernet3/1, access: 4000, mtu: 9216 }
  - name: leaf1
    kind: switch
    site: dc1
    platform: eos
    mlag: pair1
    ports:
      - { name: Ethernet1/1, access: 4000, mtu: 9216 }
      - { name: Ethernet10, trunk: [10, 20], mtu: 9216, lag: po10 }
      - { name: Ethernet48, trunk: all, native: 4094, mtu: 9216 }
    interfaces: [{ segment: underlay, address: 10.0.0.11/24 }]
    vtep: { address: 10.255.0.12, irb: symmetric }
  - name: leaf2
    kind: switch
    site: dc1
    platform: eos
    mlag: pair1
    ports:
      - { name: Ethernet1/1, access: 4000, mtu: 9216 }
      - { name: Ethernet10, trunk: [10, 20], mtu: 9216, lag: po10 }
      - { name: Ethernet48, trunk: all, native: 4094, mtu: 9216 }
    vtep: { address: 10.255.0.12, irb: symmetric }
  - name: leaf3
    kind: switch
    site: dc1
    spanningTree:
      mode: mst
      priority: 8192
      instances:
        - { id: 1, vlans: [10-15, 20], priority: 4096 }
        - { id: 2, vlans: [100-199] }
    ports:
      - { name: Ethernet1/1, access: 4000, mtu: 9216 }
      - { name: "10", trunk: [10, 20, 100-103], mtu: 9216 }
    vtep: { address: 2001:db8:ff::3 }
  - name: kvm1
    kind: host
    site: dc1
    ports:
      - { name: up0, trunk: [10, 20], mtu: 9216, lag: bond0 }
      - { name: up1, trunk: [10, 20], mtu: 9216, lag: bond0 }
  - name: kvm3
    kind: host
    site: dc1
    platform: linux-bridge
    ports: [{ name: up0, trunk: [10, 20], mtu: 9216 }]
links:
  - { a: leaf1/Ethernet1/1, b: spine1/Ethernet1/1, capacity: 100G, latency: 1us }
  - { a: leaf2/Ethernet1/1, b: spine1/Ethernet2/1, capacity: 100G, latency: 1us }
  - { a: leaf3/Ethernet1/1, b: spine1/Ethernet3/1, capacity: 100G, latency: 1us }
  - { a: leaf1/Ethernet48, b: leaf2/Ethernet48, kind: peer-link, capacity: 100G, latency: 1us }
  - { a: kvm1/up0, b: leaf1/Ethernet10, capacity: 25G, latency: 1us }
  - { a: kvm1/up1, b: leaf2/Ethernet10, capacity: 25G, latency: 1us }
  - { a: kvm3/up0, b: leaf3/10, capacity: 25G, latency: 1us }
gateways:
  - name: web
    segment: web
    kind: anycast
    address: 10.1.10.1
    mac: 00:1c:73:00:00:01
    members:
      - leaf1
      - leaf2
      - { device: leaf3, hasAddress: no }
  - { name: web-v6, segment: web, kind: anycast, address: fe80::1, members: [leaf1, leaf2, leaf3] }
  - { name: db, segment: db, kind: mlag, address: 10.1.20.1, peerGateway: unknown, members: [leaf1, leaf2] }
hostRoutes:
  - { segment: web, mode: vmto, ingress: [dc1] }
endpoints:
  - name: web01
    device: kvm1
    nics: [{ segment: web, addresses: [10.1.10.50, 2001:db8:10::50], gateway: web, forwarder: leaf1 }]
  - { name: db01, device: kvm3, nics: [{ segment: db, addresses: [10.1.20.50], forwarder: leaf2 }] }
flows:
  - { from: web01, to: db01, rate: 8G }
clusters:
  - { name: all, hosts: [kvm1, kvm3] }
