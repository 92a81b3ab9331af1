# Two hosts with Linux bridges, ssh and a shared folder, but without VMs, and an administrator's machine.
vlans:
  management: { id: 10, subnet: 192.168.10.0/24 }
  migration: { id: 20, subnet: 10.0.20.0/24 }

hosts:
  - name: kvm1
    network: linux-bridges
    bridges: { br0: management }
    ssh: true
    memoryMiB: 4096
    addresses: { management: 192.168.10.11, migration: 10.0.20.11 }
  - name: kvm2
    network: linux-bridges
    bridges: { br0: management }
    ssh: true
    memoryMiB: 4096
    addresses: { management: 192.168.10.12, migration: 10.0.20.12 }

switches:
  - { name: sw, network: linux-bridges }

clients:
  - { name: adm, ssh: true, segment: management, address: 192.168.10.9 }

links:
  - { a: { device: kvm1, port: eno1, access: management }, b: { device: sw, port: kvm1-mgmt, access: management } }
  - { a: { device: kvm1, port: eno2, access: migration }, b: { device: sw, port: kvm1-mig, access: migration } }
  - { a: { device: kvm2, port: eno1, access: management }, b: { device: sw, port: kvm2-mgmt, access: management } }
  - { a: { device: kvm2, port: eno2, access: migration }, b: { device: sw, port: kvm2-mig, access: migration } }
  - { a: { device: adm, port: eno1 }, b: { device: sw, port: adm-mgmt, access: management } }

vms: []
