# Two hosts with Linux bridges and a shared folder, and ten VMs on the first one. Reference: docs/contributors/lab.md.
vlans:
  management: { id: 10, subnet: 192.168.10.0/24 }
  migration: { id: 20, subnet: 10.0.20.0/24 }
  vms: { id: 30, subnet: 192.168.30.0/24 }

hosts:
  - name: kvm1
    network: linux-bridges
    bridges: { br0: management, br-vm: vms }
    ssh: true
    memoryMiB: 4096
    addresses: { management: 192.168.10.11, migration: 10.0.20.11 }
  - name: kvm2
    network: linux-bridges
    bridges: { br0: management, br-vm: vms }
    ssh: true
    memoryMiB: 4096
    addresses: { management: 192.168.10.12, migration: 10.0.20.12 }

switches:
  - { name: sw, network: linux-bridges }

clients:
  - name: adm
    ssh: true
    segment: vms
    address: 192.168.30.9
    interfaces: [{ segment: management, address: 192.168.10.9 }]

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
  - name: plain
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.61
    mac: 52:54:00:30:00:61
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: tools
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.62
    mac: 52:54:00:30:00:62
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: snaps
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.63
    mac: 52:54:00:30:00:63
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: daily
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.64
    mac: 52:54:00:30:00:64
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: local
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.65
    mac: 52:54:00:30:00:65
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: pair
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.66
    mac: 52:54:00:30:00:66
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: firm
    host: kvm1
    memoryMiB: 256
    segment: vms
    address: 192.168.30.67
    mac: 52:54:00:30:00:67
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: paused
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.68
    mac: 52:54:00:30:00:68
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: off
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.69
    mac: 52:54:00:30:00:69
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
  - name: idle
    host: kvm1
    memoryMiB: 128
    segment: vms
    address: 192.168.30.70
    mac: 52:54:00:30:00:70
    disk: shared
    recordsPerSecond: 10
    patrol: { bufferMiB: 16, rateMiBps: 1 }
