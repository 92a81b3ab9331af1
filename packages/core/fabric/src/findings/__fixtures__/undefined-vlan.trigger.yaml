segments: [{ name: web, vlan: 10 }, { name: db, vlan: 20 }, { name: app, vlan: 30 }]
devices:
  - name: sw1
    kind: switch
    vlans: [10]
    ports: [{ name: p1, trunk: [10, 20], cable: unknown }]
    interfaces: [{ segment: app, address: 10.1.30.2/24 }]
