defaults: { capacity: 10GB, latency: 50 }
links:
  - { a: h1/up0, b: sw1/p1, capacity: 10g, latency: 1,5ms }
  - { a: h1/up1, b: sw1/p2, capacity: fast, latency: 50u }
  - { a: h1/up2, b: sw1/p3, capacity: { forward: 10G }, latency: { forward: 1ms, back: -3 } }
  - { a: h1/up3, b: sw1/p4, capacity: [10G], latency: 20min }
flows:
  - { from: web01, to: db01, rate: 400 Mbits }
