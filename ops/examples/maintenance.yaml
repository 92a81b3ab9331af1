# Evacuates, upgrades and restarts hosts, one after the other:
#
#   TRUNKLINE_TOKEN=… ansible-playbook -i kvm1,kvm2 -e trunkline_url=https://trunkline:8440 maintenance.yaml
#
# Use the host names of `trunkline host list`. `--tags enter` only evacuates the hosts, `--tags exit` only ends maintenance,
# and `--skip-tags upgrade` does both.
- name: Upgrade hosts
  hosts: all
  serial: 1
  gather_facts: false
  vars:
    trunkline_url: http://127.0.0.1:8440
    maintenance_url: "{{ trunkline_url }}/api/v1/hosts/{{ inventory_hostname }}/maintenance"
  module_defaults:
    ansible.builtin.uri:
      url: "{{ maintenance_url }}"
      headers: { Authorization: "Bearer {{ lookup('ansible.builtin.env', 'TRUNKLINE_TOKEN') }}" }
      body_format: json

  tasks:
    - name: Read the maintenance state of the host
      ansible.builtin.uri:
      delegate_to: localhost
      register: before
      tags: [enter, exit]

    # Also for a host that is in maintenance: maintenance that Trunkline started for an update can end at any time.
    - name: Start maintenance, which migrates all VMs to other hosts
      ansible.builtin.uri: { method: POST, body: { action: enter } }
      delegate_to: localhost
      changed_when: before.json.maintenance != "in"
      tags: enter

    - name: Wait until the evacuation is done
      ansible.builtin.uri:
      delegate_to: localhost
      register: emptied
      until: emptied.json.maintenance == "in" or emptied.json.evacuation.state == "stuck"
      retries: 720
      delay: 5
      failed_when: emptied.json.maintenance != "in"
      tags: enter

    # A host stays in maintenance if someone starts a VM on it after the evacuation.
    - name: Confirm that no VM runs before the upgrade
      ansible.builtin.command: virsh --connect qemu:///system list --name
      become: true
      register: active
      changed_when: false
      failed_when: active.rc != 0 or active.stdout | trim != ""
      tags: upgrade

    - name: Upgrade packages
      ansible.builtin.apt: { update_cache: true, upgrade: dist }
      become: true
      tags: upgrade

    - name: Confirm that no VM runs before the restart
      ansible.builtin.command: virsh --connect qemu:///system list --name
      become: true
      register: active
      changed_when: false
      failed_when: active.rc != 0 or active.stdout | trim != ""
      tags: upgrade

    - name: Restart the host
      ansible.builtin.reboot:
      become: true
      tags: upgrade

    - name: End maintenance
      ansible.builtin.uri: { method: POST, body: { action: exit } }
      delegate_to: localhost
      when: (emptied | default(before)).json.maintenance != "no"
      changed_when: true
      tags: exit
