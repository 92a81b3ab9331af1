# h3 is only connected to sw1: frames that h1 and h2 send through sw2 do not reach h3.
defaults: { capacity: 10G, latency: 5us, mtu: 9000 }
segments: [{ name: lan, vlan: 10 }, { name: spare, vlan: 20 }]
devices:
  - { name: h1, kind: host, ports: [{ name: e0, trunk: [10], lag: b0 }, { name: e1, trunk: [10], lag: b0 }] }
  - { name: h3, kind: host, ports: [{ name: e0, trunk: [10] }] }
  - { name: h2, kind: host, ports: [{ name: e0, trunk: [10], lag: b0 }, { name: e1, trunk: [10], lag: b0 }] }
  - name: sw1
    kind: switch
    platform: eos
    mlag: pair
    ports: [{ name: Et1, trunk: [10], lag: Port-Channel1 }, { name: Et2, trunk: [10], lag: Port-Channel2 }, { name: Et3, trunk: [10] }, { name: Et9, trunk: [20] }]
  - name: sw2
    kind: switch
    platform: eos
    mlag: pair
    ports: [{ name: Et1, trunk: [10], lag: Port-Channel1 }, { name: Et2, trunk: [10], lag: Port-Channel2 }, { name: Et9, trunk: [20] }]
links:
  - { a: h1/e0, b: sw1/Et1 }
  - { a: h1/e1, b: sw2/Et1 }
  - { a: h2/e0, b: sw1/Et2 }
  - { a: h2/e1, b: sw2/Et2 }
  - { a: h3/e0, b: sw1/Et3 }
  - { a: sw1/Et9, b: sw2/Et9, kind: peer-link }
endpoints:
  - { name: x, device: h1, nics: [{ segment: lan }] }
  - { name: y, device: h2, nics: [{ segment: lan }] }
  - { name: z, device: h3, nics: [{ segment: lan }] }
