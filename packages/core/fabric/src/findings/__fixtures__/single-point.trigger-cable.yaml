# No VM is described yet. h1 has one cable, h2 has two, and one of h3's cables is unplugged.
devices:
  - { name: h1, kind: host, ports: [{ name: up0, trunk: all }] }
  - { name: h2, kind: host, ports: [{ name: up0, trunk: all }, { name: up1, trunk: all }] }
  - { name: h3, kind: host, ports: [{ name: up0, trunk: all }, { name: up1, trunk: all }] }
  - { name: leaf1, kind: switch, ports: [{ name: p1, trunk: all }, { name: p2, trunk: all }, { name: p3, trunk: all }, { name: p4, trunk: all }, { name: p5, trunk: all }] }
links:
  - { a: h1/up0, b: leaf1/p1 }
  - { a: h2/up0, b: leaf1/p2 }
  - { a: h2/up1, b: leaf1/p3 }
  - { a: h3/up0, b: leaf1/p4 }
  - { a: h3/up1, b: leaf1/p5, up: no }
