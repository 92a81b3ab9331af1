segments:
  - { name: management, vlan: 5, subnets: [10.79.5.0/24], mtu: 1500 }
  - { name: migration, vlan: 20, subnets: [10.79.20.0/24], mtu: 1500 }
  - { name: storage, vlan: 30, subnets: [10.79.30.0/24], mtu: 1500 }
  - { name: web, vlan: 110, subnets: [10.79.110.0/24], mtu: 1500 }
  - { name: db, vlan: 120, subnets: [10.79.120.0/24], mtu: 1500 }
  - { name: outside, vlan: 200, subnets: [10.79.200.0/24], mtu: 1500 }
  - { name: uplink1, vlan: 201, subnets: [10.79.201.0/24], mtu: 1500 }
  - { name: uplink2, vlan: 202, subnets: [10.79.202.0/24], mtu: 1500 }
devices:
  - name: h1
    kind: host
    platform: open-vswitch
    bridge: br0
    ovsdb: unix:/l/h1/ovs/db.sock
    spanningTree: off
    ports:
      - { name: up0, trunk: [5, 20, 30, 110, 120], mtu: 1500 }
      - { name: v5, access: 5, mtu: 1500 }
      - { name: v20, access: 20, mtu: 1500 }
      - { name: v30, access: 30, mtu: 1500 }
    migration: { segment: migration, address: 10.79.20.1 }
  - name: h2
    kind: host
    platform: open-vswitch
    bridge: br0
    ovsdb: unix:/l/h2/ovs/db.sock
    spanningTree: off
    ports:
      - { name: up0, trunk: [5, 20, 30, 110, 120], mtu: 1500 }
      - { name: v5, access: 5, mtu: 1500 }
      - { name: v20, access: 20, mtu: 1500 }
      - { name: v30, access: 30, mtu: 1500 }
    migration: { segment: migration, address: 10.79.20.2 }
  - name: sw1
    kind: switch
    platform: open-vswitch
    bridge: br0
    ovsdb: unix:/l/sw1/ovs/db.sock
    spanningTree: off
    ports:
      - { name: p-h1, trunk: [5, 20, 30, 110, 120], mtu: 1500 }
      - { name: p-sw2, trunk: [5, 20, 30, 110, 120], mtu: 1500 }
      - { name: p-edge, access: 201, mtu: 1500 }
      - { name: p-san, access: 30, mtu: 1500 }
      - { name: p-web, access: 110, mtu: 1500 }
      - { name: p-db, access: 120, mtu: 1500 }
      - { name: v110, access: 110, mtu: 1500 }
      - { name: v120, access: 120, mtu: 1500 }
      - { name: v201, access: 201, mtu: 1500 }
    interfaces:
      - { segment: web, address: 10.79.110.2/24 }
      - { segment: db, address: 10.79.120.2/24 }
      - { segment: uplink1, address: 10.79.201.2/24 }
    routes: [{ prefix: 0.0.0.0/0, via: 10.79.201.1 }]
  - name: sw2
    kind: switch
    platform: open-vswitch
    bridge: br0
    ovsdb: unix:/l/sw2/ovs/db.sock
    spanningTree: off
    ports:
      - { name: p-h2, trunk: [5, 20, 30, 110, 120], mtu: 1500 }
      - { name: p-sw1, trunk: [5, 20, 30, 110, 120], mtu: 1500 }
      - { name: p-edge, access: 202, mtu: 1500 }
      - { name: v110, access: 110, mtu: 1500 }
      - { name: v120, access: 120, mtu: 1500 }
      - { name: v202, access: 202, mtu: 1500 }
    interfaces:
      - { segment: web, address: 10.79.110.3/24 }
      - { segment: db, address: 10.79.120.3/24 }
      - { segment: uplink2, address: 10.79.202.3/24 }
    routes: [{ prefix: 0.0.0.0/0, via: 10.79.202.1 }]
  - name: edge
    kind: router
    ports:
      - { name: to-sw1, access: 201, mtu: 1500 }
      - { name: to-sw2, access: 202, mtu: 1500 }
      - { name: to-client, access: 200, mtu: 1500 }
    interfaces:
      - { segment: uplink1, address: 10.79.201.1/24 }
      - { segment: uplink2, address: 10.79.202.1/24 }
      - { segment: outside, address: 10.79.200.1/24 }
    routes:
      - { prefix: 10.79.110.0/24, via: 10.79.201.2, metric: 10 }
      - { prefix: 10.79.110.0/24, via: 10.79.202.3, metric: 20 }
      - { prefix: 10.79.120.0/24, via: 10.79.201.2, metric: 10 }
      - { prefix: 10.79.120.0/24, via: 10.79.202.3, metric: 20 }
links:
  - { a: h1/up0, b: sw1/p-h1 }
  - { a: h2/up0, b: sw2/p-h2 }
  - { a: sw1/p-sw2, b: sw2/p-sw1 }
  - { a: sw1/p-edge, b: edge/to-sw1 }
  - { a: sw2/p-edge, b: edge/to-sw2 }
gateways:
  - name: web
    segment: web
    kind: vrrp
    address: 10.79.110.1
    mac: 00:00:5e:00:01:6e
    group: 110
    helloMs: 1000
    intendedActive: sw1
    members:
      - { device: sw1, address: 10.79.110.2, priority: 110, preempts: yes }
      - { device: sw2, address: 10.79.110.3, priority: 100, preempts: yes }
  - name: db
    segment: db
    kind: vrrp
    address: 10.79.120.1
    mac: 00:00:5e:00:01:78
    group: 120
    helloMs: 1000
    intendedActive: sw1
    members:
      - { device: sw1, address: 10.79.120.2, priority: 110, preempts: yes }
      - { device: sw2, address: 10.79.120.3, priority: 100, preempts: yes }
  - name: outside
    segment: outside
    kind: static
    address: 10.79.200.1
    members: [{ device: edge, address: 10.79.200.1 }]
endpoints:
  - name: web1
    device: h1
    memoryMiB: 96
    nics: [{ segment: web, mac: "52:54:00:79:11:51", addresses: [10.79.110.51], gateway: web }]
  - name: web2
    device: h2
    memoryMiB: 96
    nics: [{ segment: web, mac: "52:54:00:79:11:52", addresses: [10.79.110.52], gateway: web }]
  - name: db1
    device: h2
    memoryMiB: 96
    nics: [{ segment: db, mac: "52:54:00:79:12:51", addresses: [10.79.120.51], gateway: db }]
  - name: client
    kind: external
    device: edge
    port: to-client
    nics: [{ segment: outside, addresses: [10.79.200.9], gateway: outside }]
  - name: webclient
    kind: server
    device: sw1
    port: p-web
    nics: [{ segment: web, addresses: [10.79.110.9], gateway: web }]
  - name: dbclient
    kind: server
    device: sw1
    port: p-db
    nics: [{ segment: db, addresses: [10.79.120.9], gateway: db }]
  - { name: san, kind: server, device: sw1, port: p-san, nics: [{ segment: storage, addresses: [10.79.30.100] }] }
clusters:
  - { name: hosts, hosts: [h1, h2] }
