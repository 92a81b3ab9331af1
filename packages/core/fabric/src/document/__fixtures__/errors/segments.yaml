sites: [dc1, dc2]
segments:
  - { name: web, vlan: 10, subnets: 10.1.10.0/24 }
  - { name: mail, vlan: 10, sites: [dc2] }
  - { name: lab, vlan: 30, sites: [dc1], vlanBySite: { dc2: 31 } }
  - { name: db, vlan: 20, vlanBySite: { dc2: 10 } }
  - { name: all-of-it, vlan: 40, subnets: [10.1.0.0/16, "2001:db8::/32"] }
  - { name: elsewhere, vlan: 50, vrf: blue, subnets: [10.1.0.0/16] }
  - { name: v6, vlan: 60, subnets: "2001:db8:6::/64" }
