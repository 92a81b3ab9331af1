sites: [dc1, dc2
segments:
  - { name: web, vlan: 10 }
segments:
	- { name: db, vlan: 20 }
