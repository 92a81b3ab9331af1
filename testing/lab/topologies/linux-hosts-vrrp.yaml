# Two hosts with Linux bridges, each at its own layer-3 switch, and two VMs in different segments. sw1 is the active
# VRRP router. With --snmp, the switches answer at their management addresses. File format: docs/contributors/lab.md.
vlans:
  management: { id: 5, subnet: 10.83.5.0/24 }
  migration: { id: 20, subnet: 10.83.20.0/24 }
  web: { id: 110, subnet: 10.83.110.0/24 }
  db: { id: 120, subnet: 10.83.120.0/24 }

hosts:
  - name: kvm1
    network: linux-bridges
    bridges: { br-web: web, br-db: db }
    ssh: true
    memoryMiB: 2048
    cpuThreads: 16
    addresses: { management: 10.83.5.11, migration: 10.83.20.11 }
  - name: kvm2
    network: linux-bridges
    bridges: { br-web: web, br-db: db }
    ssh: true
    memoryMiB: 2048
    cpuThreads: 16
    addresses: { management: 10.83.5.12, migration: 10.83.20.12 }

switches:
  - name: sw1
    interfaces:
      - { segment: management, address: 10.83.5.2 }
      - { segment: web, address: 10.83.110.2 }
      - { segment: db, address: 10.83.120.2 }
  - name: sw2
    interfaces:
      - { segment: management, address: 10.83.5.3 }
      - { segment: web, address: 10.83.110.3 }
      - { segment: db, address: 10.83.120.3 }

gateways:
  - name: web
    segment: web
    kind: vrrp
    group: 110
    address: 10.83.110.1
    members: [{ device: sw1, priority: 110 }, { device: sw2, priority: 100 }]
  - name: db
    segment: db
    kind: vrrp
    group: 120
    address: 10.83.120.1
    members: [{ device: sw1, priority: 110 }, { device: sw2, priority: 100 }]

clients:
  - name: adm
    ssh: true
    segment: web
    address: 10.83.110.9
    interfaces: [{ segment: management, address: 10.83.5.9 }]

links:
  - { a: { device: kvm1, port: eno1, access: management }, b: { device: sw1, port: kvm1-1, access: management } }
  - { a: { device: kvm1, port: eno2, access: migration }, b: { device: sw1, port: kvm1-2, access: migration } }
  - { a: { device: kvm1, port: eno3, access: web }, b: { device: sw1, port: kvm1-3, access: web } }
  - { a: { device: kvm1, port: eno4, access: db }, b: { device: sw1, port: kvm1-4, access: db } }
  - { a: { device: kvm2, port: eno1, access: management }, b: { device: sw2, port: kvm2-1, access: management } }
  - { a: { device: kvm2, port: eno2, access: migration }, b: { device: sw2, port: kvm2-2, access: migration } }
  - { a: { device: kvm2, port: eno3, access: web }, b: { device: sw2, port: kvm2-3, access: web } }
  - { a: { device: kvm2, port: eno4, access: db }, b: { device: sw2, port: kvm2-4, access: db } }
  - { a: { device: adm, port: eno1, access: management }, b: { device: sw1, port: adm-1, access: management } }
  - { a: { device: adm, port: eno3, access: web }, b: { device: sw1, port: adm-3, access: web } }
  - a: { device: sw1, port: p-sw2, trunk: [management, migration, web, db] }
    b: { device: sw2, port: p-sw1, trunk: [management, migration, web, db] }
    capacityBps: 100000000

vms:
  - name: web1
    host: kvm1
    memoryMiB: 128
    segment: web
    address: 10.83.110.51
    mac: 52:54:00:83:11:51
    disk: shared
    patrol: { bufferMiB: 4, rateMiBps: 0 }
    recordsPerSecond: 1
  - name: db1
    host: kvm1
    memoryMiB: 128
    segment: db
    address: 10.83.120.51
    mac: 52:54:00:83:12:51
    disk: shared
    patrol: { bufferMiB: 4, rateMiBps: 0 }
    recordsPerSecond: 1
