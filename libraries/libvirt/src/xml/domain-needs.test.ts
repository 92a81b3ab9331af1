import { describe, expect, it } from "vitest";
import { domainManagerOf, readNeeds } from "./domain-needs.ts";
import type { DomainNeeds } from "./domain-needs.ts";
import { parseXml } from "./document.ts";

const needs = (content: string): DomainNeeds => readNeeds(parseXml(`<domain type="kvm">${content}</domain>`));

describe("the requirements of a domain", () => {
  it("are empty for an ordinary domain", () => {
    const none = { hostCpus: [], hostNumaNodes: [], secrets: [], blockJobs: [], blockers: [] };
    expect(needs("<vcpu>2</vcpu><devices/>")).toEqual(none);
  });

  it("contain the labels of the domain and its devices that need a security driver", () => {
    const labels = `<devices><disk><source file="/a"><seclabel model="selinux" relabel="no"/></source></disk></devices>
      <seclabel type="dynamic" model="apparmor"><label>libvirt-1</label></seclabel>
      <seclabel type="dynamic" model="dac"><label>+1:+1</label></seclabel><seclabel type="none" model="none"/>`;
    expect(needs(labels).securityLabels).toEqual([
      { model: "apparmor", isGenerated: true },
      { model: "selinux", isGenerated: false },
    ]);
  });

  it("contain pinned processors without excluded ones", () => {
    const pinned = `<vcpu cpuset="0-3,^2">2</vcpu><cputune><shares>9</shares><vcpupin vcpu="0" cpuset="8"/>
      <emulatorpin cpuset="1,3"/></cputune>`;
    expect(needs(pinned).hostCpus).toEqual([0, 1, 3, 8]);
  });

  it("contain NUMA nodes only if they are mandatory", () => {
    const bound = (mode: string) => needs(`<numatune><memory mode="${mode}" nodeset="1"/></numatune>`).hostNumaNodes;
    expect([bound("strict"), bound("preferred"), bound("interleave")]).toEqual([[1], [], []]);
  });

  it("contain the NUMA nodes of single cells, also with huge pages", () => {
    const cells = `<cpu><numa><cell id="0"/><cell id="1"/></numa></cpu>`;
    const bound = `${cells}<numatune><memnode cellid="0" mode="strict" nodeset="2"/></numatune>`;
    expect(needs(bound).hostNumaNodes).toEqual([2]);
    expect(needs(`${bound}<memoryBacking><hugepages/></memoryBacking>`)).toMatchObject({
      hostNumaNodes: [2],
      isPartlyBound: true,
    });
  });

  it("contain the configured size of huge pages, or 0 for the host's default", () => {
    const backed = (pages: string) => needs(`<memoryBacking>${pages}</memoryBacking>`).hugePageKiB;
    expect(backed("<hugepages/>")).toBe(0);
    expect(backed('<hugepages><page size="1" unit="G"/></hugepages>')).toBe(1024 * 1024);
    expect(backed('<hugepages><page size="2048" unit="KiB"/></hugepages>')).toBe(2048);
    expect(backed("<locked/>")).toBeUndefined();
  });

  it("contain all secrets, and disks with a running job", () => {
    const disk = `<devices><disk type="network"><auth><secret type="ceph" uuid="AB-1"/></auth><target dev="vda"/></disk>
      <disk type="file"><source file="x"><encryption><secret type="passphrase" usage="luks"/></encryption></source>
      <mirror job="copy"/><target dev="vdb"/></disk></devices>`;
    expect(needs(disk)).toMatchObject({
      secrets: [
        { type: "ceph", uuid: "ab-1" },
        { type: "passphrase", usage: "luks" },
      ],
      blockJobs: ["vdb"],
    });
  });

  it.each([
    ['<devices><disk><transient/><target dev="vda"/></disk></devices>', "the disk vda is transient"],
    ['<devices><shmem name="a"/></devices>', "the shared memory a does not have role='master'"],
    ['<devices><shmem name="a" role="master"><model type="ivshmem-plain"/></shmem></devices>', undefined],
    ['<cpu><feature name="invtsc" policy="require"/></cpu>', "the CPU feature invtsc stands without a frequency"],
    ['<cpu><feature name="invtsc"/></cpu><clock><timer name="tsc" frequency="9"/></clock>', undefined],
    ['<launchSecurity type="sev"/>', "its memory is encrypted for this host (sev)"],
  ])("contain the reasons that prevent a migration: %s", (content, blocker) => {
    const { blockers } = needs(content);
    expect(blockers).toHaveLength(blocker === undefined ? 0 : 1);
    expect(blockers.join("")).toContain(blocker ?? "");
  });

  it.each([
    ["OpenStack", '<metadata><nova:instance xmlns:nova="http://openstack.org/xmlns/libvirt/nova/1.1"/></metadata>'],
    ["oVirt", '<metadata xmlns:ovirt-vm="http://ovirt.org/vm/1.0"><ovirt-vm:vm/></metadata>'],
    ["OpenNebula", '<metadata><one:vm xmlns:one="http://opennebula.org/xmlns/libvirt/1.0"/></metadata>'],
    [
      "CloudStack",
      '<sysinfo type="smbios"><system><entry name="product">CloudStack KVM Hypervisor</entry></system></sysinfo>',
    ],
    ["ZStack", '<metadata xmlns:zs="http://zstack.org"><zs:zstack><internalId>1</internalId></zs:zstack></metadata>'],
    [undefined, "<title>moved from http://openstack.org/xmlns/libvirt/nova/ by hand</title>"],
    [undefined, '<metadata><l:libosinfo xmlns:l="http://libosinfo.org/xmlns/libvirt/domain/1.0"/></metadata>'],
  ])("contain the system that manages the domain: %s", (manager, content) => {
    expect(needs(content).manager).toBe(manager);
    expect(domainManagerOf(`<domain type="kvm">${content}</domain>`)).toBe(manager);
  });
});
