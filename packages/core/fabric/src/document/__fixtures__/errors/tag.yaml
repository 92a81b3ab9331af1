segments:
  - { name: !web web, vlan: 10 }
devices:
  - name: "h1
    kind: host
