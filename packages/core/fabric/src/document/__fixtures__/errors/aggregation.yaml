devices:
  - name: leaf1
    kind: switch
    mlag: pair1
    ports:
      - { name: p1, trunk: [10, 20], lag: po1 }
      - { name: p2, trunk: [10, 20], lag: po2 }
      - { name: p3, lag: po2 }
  - name: leaf2
    kind: switch
    mlag: pair1
    ports:
      - { name: p1, trunk: [10, 30], lag: po1 }
      - { name: p2, trunk: [20, 10], lag: po2 }
  - { name: leaf3, kind: switch, mlag: piar1 }
  - { name: h1, kind: host, ports: [{ name: up0, trunk: all, lag: bond0 }, { name: up1, trunk: all, lag: bond0 }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: all, lag: bond0 }] }
links:
  - { a: h1/up0, b: leaf1/p2 }
  - { a: h1/up1, b: leaf2/p1 }
  - { a: h2/up0, b: leaf2/p2 }
