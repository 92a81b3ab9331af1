# Two hosts with ssh, Linux bridges, a shared folder and management controllers, and one quiet VM.
vlans:
  management: { id: 10, subnet: 192.168.10.0/24 }
  migration: { id: 20, subnet: 10.0.20.0/24 }
  vms: { id: 30, subnet: 192.168.30.0/24 }
hosts:
  - name: kvm1
    network: linux-bridges
    bridges: { br0: management, br-vm: vms }
    ssh: true
    bmc: true
    memoryMiB: 1024
    addresses: { management: 192.168.10.11, migration: 10.0.20.11 }
  - name: kvm2
    network: linux-bridges
    bridges: { br0: management, br-vm: vms }
    ssh: true
    bmc: true
    memoryMiB: 1024
    addresses: { management: 192.168.10.12, migration: 10.0.20.12 }
switches:
  - { name: sw, network: linux-bridges }
clients:
  - { name: adm, ssh: true, segment: vms, address: 192.168.30.9, interfaces: [{ segment: management, address: 192.168.10.9 }] }
links:
  - { a: { device: kvm1, port: eno1, access: management }, b: { device: sw, port: kvm1-mgmt, access: management } }
  - { a: { device: kvm1, port: eno2, access: migration }, b: { device: sw, port: kvm1-mig, access: migration } }
  - { a: { device: kvm1, port: eno3, access: vms }, b: { device: sw, port: kvm1-vm, access: vms } }
  - { a: { device: kvm2, port: eno1, access: management }, b: { device: sw, port: kvm2-mgmt, access: management } }
  - { a: { device: kvm2, port: eno2, access: migration }, b: { device: sw, port: kvm2-mig, access: migration } }
  - { a: { device: kvm2, port: eno3, access: vms }, b: { device: sw, port: kvm2-vm, access: vms } }
  - { a: { device: adm, port: eno1, access: management }, b: { device: sw, port: adm-mgmt, access: management } }
  - { a: { device: adm, port: eno3, access: vms }, b: { device: sw, port: adm-vm, access: vms } }
vms:
  - { name: db, host: kvm1, address: 192.168.30.61, mac: "52:54:00:30:00:61", memoryMiB: 128, segment: vms, disk: shared, recordsPerSecond: 2, patrol: { bufferMiB: 1, rateMiBps: 0 } }
