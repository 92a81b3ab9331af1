devices:
  - { name: h1, kind: host }
  - { name: sw1, kind: switch }
endpoints:
  - { name: web01, device: sw1 }
  - { name: db01, device: h1 }
  - { name: san, kind: server, device: sw1 }
flows:
  - { from: db01, to: db01, rate: 10M }
clusters:
  - { name: c1, hosts: [h1, sw1] }
