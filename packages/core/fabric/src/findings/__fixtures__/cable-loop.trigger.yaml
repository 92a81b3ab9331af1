devices: [{ name: sw1, kind: switch, ports: [{ name: p1, trunk: [10] }, { name: p2, trunk: [10] }] }]
links: [{ a: sw1/p1, b: sw1/p2 }]
