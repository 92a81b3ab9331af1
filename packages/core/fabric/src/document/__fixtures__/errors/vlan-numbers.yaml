segments:
  - { name: web, vlan: 4095 }
  - { name: "20", vlan: 20 }
  - { name: all, vlan: 0 }
devices:
  - name: sw1
    kind: switch
    vlans: [0, 10]
    ports:
      - { name: p1, trunk: [10, 30-20, 4000-5000] }
      - { name: p2, access: [10] }
      - { name: p3, access: 10-12 }
      - { name: p4, trunk: { vlan: 10 } }
      - { name: 5, access: 10 }
