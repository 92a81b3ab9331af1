segments:
  - { name: web, vlan: 10 }
devices:
  - { name: sw1, kind: switch }
segments:
  - { name: db, vlan: 20 }
