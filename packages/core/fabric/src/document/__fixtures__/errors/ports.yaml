sites: [dc1, dc2]
segments:
  - { name: web, vlan: 10, vlanBySite: { dc2: 110 } }
  - { name: db, vlan: 20, sites: [dc1] }
devices:
  - name: sw1
    kind: switch
    site: dc2
    ports:
      - { name: p1, trunk: [10], access: 10 }
      - { name: p2, access: 10, native: 10 }
      - { name: p3, native: 10 }
      - { name: p4, trunk: all, unread: no answer }
      - { name: p5, trunk: [db] }
  - name: sw2
    kind: switch
    ports: [{ name: p1, access: web }]
    spanningTree: { mode: rstp, priorityByVlan: { 10: 4096 }, instances: [{ id: 1, vlans: [10] }] }
  - name: sw3
    kind: switch
    site: dc1
    spanningTree: { mode: rpvst, priorityByVlan: { 10: 4096, web: 8192, 5000: 4096 } }
  - name: sw4
    kind: switch
    spanningTree: { mode: mst, instances: [{ id: 1, vlans: [10-12] }, { id: 2, vlans: [12] }, { id: 2, vlans: [] }] }
