segments: [{ name: web, vlan: 10 }]
devices:
  - name: sw1
    kind: switch
    ports: [{ name: p1, trunk: [10] }, { name: p2, trunk: [10] }, { name: p3, trunk: [20] }]
  - name: h1
    kind: host
    ports: [{ name: up0, trunk: all, bridge: vs0 }]
    networks: [{ name: Web, vlan: 10, bridge: vs0 }]
  - name: h2
    kind: host
    ports: [{ name: up0, trunk: all, bridge: vs0 }, { name: up1, trunk: all, bridge: vs0 }]
    networks: [{ name: Web, vlan: 10, bridge: vs0 }]
links: [{ a: h1/up0, b: sw1/p1 }, { a: h2/up0, b: sw1/p2 }, { a: h2/up1, b: sw1/p3 }]
clusters: [{ name: main, hosts: [h1, h2] }]
endpoints: [{ name: shop, device: h1, nics: [{ segment: web, network: Web }] }]
