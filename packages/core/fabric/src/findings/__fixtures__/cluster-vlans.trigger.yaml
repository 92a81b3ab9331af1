segments:
  - { name: web, vlan: 10 }
  - { name: db, vlan: 20 }
  - { name: app, vlan: 30 }
  - { name: vmotion, vlan: 40 }
devices:
  - name: esx1
    kind: host
    ports: [{ name: vmnic0, trunk: all, cable: unknown }]
    migration: { segment: vmotion, address: 10.0.40.1 }
  - { name: esx2, kind: host, ports: [{ name: vmnic0, trunk: all, cable: unknown }] }
  - name: leaf1
    kind: switch
    vlans: [10, 20, 30, 40]
    ports: [{ name: Eth1, trunk: [10, 20, 30], cable: unknown }, { name: Eth49, trunk: all }]
  - name: leaf2
    kind: switch
    vlans: [10, 30, 40]
    ports: [{ name: Eth1, trunk: all, cable: unknown }, { name: Eth49, trunk: all }]
  - { name: core, kind: switch, ports: [{ name: Eth1, trunk: all }, { name: Eth2, trunk: [10, 20, 40] }] }
  - { name: office, kind: switch, vlans: [99], ports: [{ name: Eth1, trunk: all, cable: unknown }] }
links:
  - { a: leaf1/Eth49, b: core/Eth1 }
  - { a: leaf2/Eth49, b: core/Eth2 }
endpoints:
  - { name: vm1, device: esx1, nics: [{ segment: web }, { segment: db }, { segment: app }] }
clusters:
  - { name: prod, hosts: [esx1, esx2] }
