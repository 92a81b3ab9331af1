segments: [{ name: web, vlan: 10 }, { name: db, vlan: 20 }]
devices:
  - name: sw1
    kind: switch
    vlans: [10]
    ports: [{ name: p1, trunk: ["2-4094"] }, { name: p2, trunk: [10, 99] }, { name: p3, access: 20, enabled: false }]
