# One data centre: two routers with VRRP, two access switches with spanning tree, and a firewall for external traffic.
defaults: { capacity: 10G, latency: 5us, mtu: 1500 }
segments:
  - { name: web, vlan: 10, subnets: [10.1.10.0/24, "2001:DB8:10::/64"] }
  - { name: db, vlan: 20, subnets: 10.1.20.0/24 }
  - { name: migration, vlan: 99, subnets: 10.1.99.0/24, mtu: 9000 }
  - { name: outside, vlan: 300 }
devices:
  - name: r1
    kind: router
    platform: ios
    ports: [{ name: Gi0/1, trunk: [web, db], native: 1 }, { name: Gi0/2, access: outside }]
    interfaces:
      - { segment: web, address: 10.1.10.2/24, mac: 0011.2233.4401 }
      - { segment: db, address: 10.1.20.2/24 }
  - name: r2
    kind: router
    platform: ios
    ports: [{ name: Gi0/1, trunk: [web, db], native: 1 }, { name: Gi0/2, access: outside, enabled: no }]
    routes: [{ prefix: 10.9.0.0/16, via: 10.1.10.2, metric: 10 }]
  - name: sw1
    kind: switch
    vlans: [1, web, db, migration]
    spanningTree: { mode: rpvst, priority: 32768, priorityByVlan: { web: 4096, 20: 8192 }, mac: 00-11-22-33-44-A1 }
    ports:
      - { name: Gi1/0/1, trunk: all, native: 1 }
      - { name: Gi1/0/2, trunk: all, native: 1 }
      - { name: Gi1/0/11, trunk: [web, db, migration], mtu: 9216 }
  - name: sw2
    kind: switch
    spanningTree: rpvst
    ports:
      - { name: Gi1/0/1, trunk: all, native: 1 }
      - { name: Gi1/0/2, unread: SNMP did not answer }
      - { name: Gi1/0/12 }
  - name: kvm1
    kind: host
    platform: open-vswitch
    bridge: br0
    ovsdb: unix:/run/openvswitch/db.sock
    ports: [{ name: bond0, trunk: [10, 20, 99], mtu: 9000 }]
    migration: { segment: migration, address: 10.1.99.11 }
    networks: [{ name: prod, vlan: web, bridge: br0, policy: { promiscuous: no, limit: 100 } }]
    announces: yes
    shaping:
      - { class: migration, reservation: 2G, limit: 5G }
      - { class: vm, shares: 4 }
  - name: kvm2
    kind: host
    ports: [{ name: bond0, trunk: 10-20, mtu: unknown, knowledge: assumed }]
links:
  - { a: r1/Gi0/1, b: sw1/Gi1/0/1, capacity: 1G }
  - { a: r2/Gi0/1, b: { device: sw2, port: Gi1/0/1 }, capacity: 1G, latency: unknown }
  - { a: sw1/Gi1/0/2, b: sw2/Gi1/0/2, capacity: { forward: 10G, back: 2.5Gbps }, latency: { forward: 3us, back: 0.004ms } }
  - { a: kvm1/bond0, b: sw1/Gi1/0/11, moveBudget: { moves: 2, rate: 4G } }
  - { a: kvm2/bond0, b: sw2/Gi1/0/12, up: no }
gateways:
  - name: web
    segment: web
    kind: vrrp
    group: 10
    address: 10.1.10.1
    helloMs: 1000
    intendedActive: r1
    members:
      - { device: r1, address: 10.1.10.2, priority: 120, incumbent: yes }
      - { device: r2, address: 10.1.10.3, preempts: no, up: yes }
  - { name: db, segment: db, kind: static, address: 10.1.20.1, members: [r1] }
services:
  - { name: fw1, kind: firewall, device: r1, stateful: yes }
endpoints:
  - { name: web01, device: kvm1, memoryMiB: 4096, nics: [{ segment: web, mac: 52:54:00:00:00:0a, addresses: 10.1.10.50, network: prod }] }
  - { name: db01, device: kvm2, nics: [{ segment: db, addresses: [10.1.20.50] }] }
  - { name: clients, kind: external, device: r1, port: Gi0/2, nics: [{ segment: outside, addresses: 192.0.2.7 }] }
flows:
  - { name: queries, from: web01, to: db01, rate: 410M, reverseRate: 1.2G, state: pinned }
  - { from: clients, to: web01, rate: 80M, via: fw1, class: vm }
clusters:
  - { name: prod, hosts: [kvm1, kvm2] }
