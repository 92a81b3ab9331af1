vlans:
  management: { id: 10, subnet: 192.168.10.0/24 }
  migration: { id: 20, subnet: 10.0.20.0/24 }
  vms: { id: 30, subnet: 192.168.30.0/24 }

hosts:
  - name: kvm1
    network: linux-bridges
    bridges: { br0: management, br-vm: vms, br-old: nowhere, br-mig: migration }
    bmc: true
    memoryMiB: 1024
    addresses: { management: 192.168.10.11, migration: 10.0.20.11 }
  - name: h2
    bridges: { br1: vms }
    memoryMiB: 1024
    release: "13"
    addresses: { management: 192.168.10.12, migration: 10.0.20.12 }
  - name: h3
    bridges: { br1: vms }
    memoryMiB: 1024
    addresses: { management: 192.168.10.13, migration: 10.0.20.13 }

switches:
  - { name: sw, network: linux-bridges, interfaces: [{ segment: vms, address: 192.168.30.1 }] }

clients:
  - name: adm
    segment: vms
    address: 192.168.30.9
    interfaces: [{ segment: management, address: 192.168.10.9 }]

links:
  - { a: { device: kvm1, port: eno1, access: management }, b: { device: sw, port: kvm1-mgmt, access: management } }
  - { a: { device: kvm1, port: eno3, trunk: [vms] }, b: { device: sw, port: kvm1-vm, access: vms } }
  - { a: { device: kvm1, port: eno4, access: management }, b: { device: sw, port: kvm1-4, access: management } }
  - { a: { device: h2, port: up0, trunk: [vms] }, b: { device: sw, port: h2, access: vms } }
  - { a: { device: h3, port: up0, trunk: [vms] }, b: { device: sw, port: h3, access: vms } }
  - { a: { device: adm, port: eno3, access: vms }, b: { device: sw, port: adm-vm, access: vms } }

vms:
  - { name: a, host: kvm1, memoryMiB: 128, segment: migration, address: 10.0.20.61, mac: "52:54:00:30:00:61", disk: shared }
  - { name: b, host: h3, memoryMiB: 128, segment: vms, address: 192.168.30.62, mac: "52:54:00:30:00:62", disk: shared, ipv6Only: true }
