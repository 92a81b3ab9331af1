segments:
  - { name: web, vlan: 10 }
  - { name: db, vlan: 10 }
