devices:
  - { name: h1, kind: hots, platform: nxos, announces: sometimes }
  - { name: h2, kind: hypervisor, spanningTree: rtsp }
links:
  - { a: h1, b: { device: h2 }, kind: trunk, up: unknown, filters: { hello: maybe } }
gateways:
  - { name: web, segment: web, kind: hrsp, address: 10.1.10.1, members: [] }
