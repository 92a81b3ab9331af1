segments: [{ name: web, vlan: 10 }, { name: db, vlan: 20 }]
devices:
  - name: leaf1
    kind: switch
    mlag: pair
    ports: [{ name: p1, trunk: [10, 20], lag: po1 }, { name: p2, trunk: [10], lag: po2 }, { name: peer, trunk: all }]
  - name: leaf2
    kind: switch
    mlag: pair
    ports: [{ name: p1, trunk: [10], lag: po1 }, { name: p2, trunk: [10], lag: po2 }, { name: peer, trunk: all }]
  - { name: h1, kind: host, ports: [{ name: up0, trunk: [10, 20], lag: bond }, { name: up1, trunk: [10, 20], lag: bond }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: [10] }] }
  - { name: h3, kind: host, ports: [{ name: up0, trunk: [10] }] }
links:
  - { a: leaf1/peer, b: leaf2/peer, kind: peer-link }
  - { a: h1/up0, b: leaf1/p1 }
  - { a: h1/up1, b: leaf2/p1 }
  - { a: h2/up0, b: leaf1/p2 }
  - { a: h3/up0, b: leaf2/p2 }
