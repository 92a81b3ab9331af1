/** Runs surveys over a real socket: number of queries, results, and behavior on errors. */
import { domainManagers, encodeAnswer } from "@trunkline/libvirt";
import { vmManagers } from "@trunkline/migration";
import { vmId } from "@trunkline/model";
import type { VmId, VmSummary } from "@trunkline/model";
import type { HypervisorEvent } from "@trunkline/ports";
import { afterEach, expect, test } from "vitest";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { SmallLibvirt, smallVm, uuidOf } from "./small-libvirt.fixture.ts";
import type { SmallVm } from "./small-libvirt.fixture.ts";

const undo: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

async function hostWith(vms: readonly SmallVm[]): Promise<{ libvirt: SmallLibvirt; hypervisor: LibvirtHypervisor }> {
  const libvirt = new SmallLibvirt("h1", vms);
  await libvirt.start();
  const hypervisor = new LibvirtHypervisor(libvirt.host);
  undo.push(
    async () => await libvirt.remove(),
    async () => await hypervisor.close(),
  );
  return { libvirt, hypervisor };
}

const never = new AbortController().signal;
const noKnownVms: ReadonlyMap<VmId, VmSummary> = new Map();

test("reports the host, and its running and stopped, persistent and transient VMs", async () => {
  const nics = [
    { mac: "52:54:00:AA:00:01", rxBytes: 10, txBytes: 1 },
    { mac: "52:54:00:AA:00:02", rxBytes: 20, txBytes: 2 },
  ];
  const { hypervisor } = await hostWith([
    smallVm(1, { cpuTimeNs: 5e9, nics, persistent: false }),
    smallVm(2, { power: "shutoff" }),
  ]);
  const survey = await hypervisor.survey(noKnownVms, never);
  expect(survey).toMatchObject({
    hostname: "h1",
    hostUuid: uuidOf(99),
    arch: "x86_64",
    libvirtVersion: { major: 9, minor: 0, patch: 0 },
    hypervisorVersion: { major: 7, minor: 2, patch: 22 },
    cpuThreads: 4,
    cpuBusyNs: undefined,
    memoryMiB: 8_192,
    memoryFreeMiB: 5_120,
  });
  expect(survey.vms).toEqual([
    {
      id: uuidOf(1),
      name: "vm1",
      host: "h1",
      power: "running",
      reason: "booted",
      memoryMiB: 1_024,
      macs: ["52:54:00:aa:00:01", "52:54:00:aa:00:02"],
      persistent: false,
      vcpus: 2,
      cpuTimeNs: 5e9,
      memoryInUseMiB: 512,
      rxBytes: 30,
      txBytes: 3,
    },
    {
      id: uuidOf(2),
      name: "vm2",
      host: "h1",
      power: "shutoff",
      reason: "destroyed",
      memoryMiB: 1_024,
      macs: ["52:54:00:00:00:02"],
      persistent: true,
      vcpus: 2,
      cpuTimeNs: undefined,
      memoryInUseMiB: undefined,
      rxBytes: undefined,
      txBytes: undefined,
    },
  ]);
});

test("a second survey needs two queries and does not describe known VMs again", async () => {
  const { libvirt, hypervisor } = await hostWith(Array.from({ length: 20 }, (_, number) => smallVm(number)));
  const first = await hypervisor.survey(noKnownVms, never);
  expect(libvirt.calls.filter((name) => name === "domainGetXmlDesc")).toHaveLength(20);
  libvirt.calls.length = 0;
  const second = await hypervisor.survey(new Map(first.vms.map((vm) => [vm.id, vm])), never);
  // Hosts that report their CPU time need a third query.
  expect(libvirt.calls.toSorted()).toEqual(["connectGetAllDomainStats", "nodeGetMemoryStats"]);
  expect(second).toEqual(first);
  expect(libvirt.accepted).toBe(1);
});

test("queries again whether a VM is persistent after an event for this VM", async () => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1), smallVm(2)]);
  const known = new Map((await hypervisor.survey(noKnownVms, never)).vms.map((vm) => [vm.id, vm]));
  libvirt.vms.set(uuidOf(1), smallVm(1, { persistent: false }));
  known.delete(vmId(uuidOf(1)));
  const { vms } = await hypervisor.survey(known, never);
  expect(vms.map(({ persistent }) => persistent)).toEqual([false, true]);
});

test("describes a known VM again if it has a new interface", async () => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1), smallVm(2)]);
  const known = new Map((await hypervisor.survey(noKnownVms, never)).vms.map((vm) => [vm.id, vm]));
  const nics = [...smallVm(1).nics, { mac: "52:54:00:aa:00:09", rxBytes: 0, txBytes: 0 }];
  libvirt.vms.set(uuidOf(1), smallVm(1, { nics }));
  libvirt.calls.length = 0;
  const { vms } = await hypervisor.survey(known, never);
  expect(vms[0]?.macs).toEqual(["52:54:00:00:00:01", "52:54:00:aa:00:09"]);
  expect(libvirt.calls.filter((name) => name === "domainGetXmlDesc")).toHaveLength(1);
});

test("reports which other system manages a VM, also for known VMs", async () => {
  const metadata = '<metadata><n:instance xmlns:n="http://openstack.org/xmlns/libvirt/nova/1.1"/></metadata>';
  const { hypervisor } = await hostWith([smallVm(1, { metadata }), smallVm(2)]);
  const first = await hypervisor.survey(noKnownVms, never);
  const second = await hypervisor.survey(new Map(first.vms.map((vm) => [vm.id, vm])), never);
  for (const { vms } of [first, second]) expect(vms.map(({ manager }) => manager)).toEqual(["OpenStack", undefined]);
  expect((await hypervisor.listVms(never)).map(({ manager }) => manager)).toEqual(["OpenStack", undefined]);
  // The inventory must accept all manager names that can be found in domain XML.
  expect(vmManagers).toEqual(expect.arrayContaining([...domainManagers]));
});

test("omits a VM that disappears before it is described", async () => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1), smallVm(2)]);
  const list = libvirt.vms;
  const get = list.get.bind(list);
  list.get = (uuid) => (uuid === uuidOf(1) ? undefined : get(uuid));
  expect((await hypervisor.survey(noKnownVms, never)).vms.map(({ name }) => name)).toEqual(["vm2"]);
});

test.each([
  [4, 5_120],
  [5, 4_882],
] as const)("computes free memory from %i memory statistics", async (figures, freeMiB) => {
  const { libvirt, hypervisor } = await hostWith([]);
  libvirt.memoryFigures = figures;
  const { memoryMiB, memoryFreeMiB } = await hypervisor.survey(noKnownVms, never);
  const facts = await hypervisor.facts(never);
  expect([memoryMiB, memoryFreeMiB, facts.memoryMiB, facts.memoryFreeMiB]).toEqual([8_192, freeMiB, 8_192, freeMiB]);
});

test("reports an incoming VM without its XML, and describes it after its arrival", async () => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1, { power: "arriving" }), smallVm(2)]);
  const first = await hypervisor.survey(noKnownVms, never);
  expect(first.vms.map(({ name, power, memoryMiB, macs }) => [name, power, memoryMiB, macs.length])).toEqual([
    ["vm1", "paused", 1_024, 0],
    ["vm2", "running", 1_024, 1],
  ]);
  expect((await hypervisor.facts(never)).vms).toHaveLength(2);
  await expect(hypervisor.describeVm(vmId(uuidOf(1)), never)).rejects.toThrow("is still migrating to h1");
  expect(libvirt.calls.filter((name) => name === "domainGetXmlDesc")).toHaveLength(2);
  libvirt.vms.set(uuidOf(1), smallVm(1));
  const second = await hypervisor.survey(new Map(first.vms.map((vm) => [vm.id, vm])), never);
  expect(second.vms[0]?.macs).toEqual(["52:54:00:00:00:01"]);
});

test("VMs that never answer do not delay the host or other VMs", async () => {
  const { libvirt, hypervisor } = await hostWith(Array.from({ length: 12 }, (_, number) => smallVm(number)));
  const isStuck = (uuid: string): boolean => Number(uuid.slice(-2)) < 3;
  libvirt.stuck = isStuck;
  const first = await hypervisor.survey(noKnownVms, never);
  expect(first.vms.map((vm) => vm.macs.length)).toEqual(first.vms.map(({ id }) => (isStuck(id) ? 0 : 1)));
  libvirt.calls.length = 0;
  const second = await hypervisor.survey(new Map(first.vms.map((vm) => [vm.id, vm])), never);
  expect(second).toEqual(first);
  // libvirt handles at most five queries per connection at a time. Queries without an answer are not repeated, because
  // they would block the connection.
  expect(libvirt.calls).not.toContain("domainGetXmlDesc");
});

test("stops waiting for a hanging libvirt when the caller's timeout ends, and opens a new connection next time", async () => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1)]);
  await hypervisor.survey(noKnownVms, never);
  libvirt.isSilent = true;
  await expect(hypervisor.survey(noKnownVms, AbortSignal.timeout(50))).rejects.toMatchObject({
    code: "host.unreachable",
  });
  await expect.poll(() => libvirt.openConnections).toBe(0);
  libvirt.isSilent = false;
  expect((await hypervisor.survey(noKnownVms, never)).vms).toHaveLength(1);
  expect(libvirt.accepted).toBe(2);
});

test("a caller that aborts while the connection is opened does not affect other callers", async () => {
  const { hypervisor } = await hostWith([smallVm(1)]);
  const earlyAbort = new AbortController();
  const surveys = [hypervisor.survey(noKnownVms, earlyAbort.signal), hypervisor.survey(noKnownVms, never)];
  earlyAbort.abort();
  const [first, second] = await Promise.allSettled(surveys);
  expect(first?.status).toBe("rejected");
  expect(second?.status === "fulfilled" ? "fulfilled" : (second?.reason as unknown)).toBe("fulfilled");
});

test("watches a libvirt that does not support migration events without them", async () => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1)]);
  libvirt.refusesMigrationEvents = true;
  const events: HypervisorEvent[] = [];
  const stop = await hypervisor.watch((event) => events.push(event), never);
  const vm = vmId(uuidOf(1));
  const definedEvent = 0;
  const stoppedEvent = 5;
  const crashedEvent = 8;
  for (const event of [definedEvent, stoppedEvent, crashedEvent]) libvirt.put(smallVm(1), event);
  await expect.poll(() => events).toHaveLength(3);
  expect(events).toEqual([
    { kind: "changed", vm },
    { kind: "stopped", vm, byMigration: false, reason: "shutdown" },
    { kind: "changed", vm },
  ]);
  await libvirt.kill();
  await expect.poll(() => events.at(-1)?.kind).toBe("connection-lost");
  stop();
});

test("excludes memory reserved for huge pages, and reports the VMs that use it", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1), smallVm(2)]);
  const pages = "<pages unit='KiB' size='4'>1572864</pages><pages unit='KiB' size='2048'>1024</pages>";
  const xml = `<capabilities><host><uuid>${uuidOf(99)}</uuid><cpu><arch>x86_64</arch></cpu><topology><cells num='1'><cell id='0'>${pages}</cell></cells></topology></host></capabilities>`;
  libvirt.changes = {
    connectGetCapabilities: () => encodeAnswer("connectGetCapabilities", { xml }),
    domainGetXmlDesc: ({ dom }) => {
      const backing = dom.uuid === uuidOf(1) ? "<memoryBacking>\n    <hugepages/>\n  </memoryBacking>" : "";
      return encodeAnswer("domainGetXmlDesc", { xml: `<domain type='kvm'>${backing}</domain>` });
    },
  };
  await libvirt.start();
  const hypervisor = new LibvirtHypervisor(libvirt.host);
  undo.push(
    async () => await libvirt.remove(),
    async () => await hypervisor.close(),
  );
  const survey = await hypervisor.survey(noKnownVms, never);
  expect(survey.memoryMiB).toBe(8_192 - 2_048);
  expect(survey.vms.map(({ hasHugePages }) => hasHugePages)).toEqual([true, undefined]);
  expect(survey.vms.map(({ memoryInUseMiB }) => memoryInUseMiB)).toEqual([1_024, 512]);
  // Known VMs are not described again.
  const known = new Map(survey.vms.map((one) => [one.id, one]));
  expect((await hypervisor.survey(known, never)).vms[0]?.hasHugePages).toBe(true);
});

test("reports the huge pages that are free or belong to a VM, also if they are reserved later", async () => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1)]);
  const gigabytes = { reserved: 0, free: 0 };
  libvirt.changes = {
    connectGetCapabilities: () => {
      const pages = `<pages unit='KiB' size='4'>1572864</pages><pages unit='KiB' size='1048576'>${gigabytes.reserved}</pages>`;
      const xml = `<capabilities><host><uuid>${uuidOf(99)}</uuid><cpu><arch>x86_64</arch></cpu><topology><cells num='1'><cell id='0'>${pages}</cell></cells></topology></host></capabilities>`;
      return encodeAnswer("connectGetCapabilities", { xml });
    },
    nodeGetFreePages: () => encodeAnswer("nodeGetFreePages", { counts: [BigInt(gigabytes.free)] }),
    domainGetXmlDesc: () => {
      const backing = "<memoryBacking><hugepages><page size='1' unit='G'/></hugepages></memoryBacking>";
      return encodeAnswer("domainGetXmlDesc", { xml: `<domain type='kvm'>${backing}</domain>` });
    },
  };
  await libvirt.start();
  const hypervisor = new LibvirtHypervisor(libvirt.host);
  undo.push(
    async () => await libvirt.remove(),
    async () => await hypervisor.close(),
  );
  const pages = async () => (await hypervisor.survey(noKnownVms, never)).hugePages;
  expect((await hypervisor.survey(noKnownVms, never)).vms[0]?.hugePageKiB).toBe(1_048_576);
  expect(await pages()).toEqual([{ pageKiB: 1_048_576, memoryMiB: 0 }]);
  // The VM has one page, and another program has two.
  Object.assign(gigabytes, { reserved: 6, free: 3 });
  await expect.poll(pages).toEqual([{ pageKiB: 1_048_576, memoryMiB: 4_096 }]);
});

test("describes a VM with huge pages as using all its memory, which its resident size leaves out", async () => {
  const metadata = "<memoryBacking><hugepages/></memoryBacking>";
  const { libvirt, hypervisor } = await hostWith([smallVm(1, { metadata })]);
  libvirt.changes = { domainListAllSnapshots: () => encodeAnswer("domainListAllSnapshots", { snapshots: [], ret: 0 }) };
  expect((await hypervisor.describeVm(vmId(uuidOf(1)), never))?.memoryInUseBytes).toBe(2 ** 30);
});

const lockingCalls = ["connectGetAllDomainStats", "connectListAllDomains"] as const;

test.each(lockingCalls)("a host whose locked VM delays %s is busy as long as its libvirt answers", async (call) => {
  const { libvirt, hypervisor } = await hostWith([smallVm(1)]);
  libvirt.changes = { [call]: () => "silence" };
  const survey = hypervisor.survey(noKnownVms, never).catch(() => undefined);
  const patient = { timeout: 20_000 };
  await expect.poll(() => libvirt.calls, patient).toContain(call);
  for (let question = 0; question < 2; question += 1) await expect.poll(() => hypervisor.isBusy(), patient).toBe(true);
  libvirt.isSilent = true;
  expect([hypervisor.isBusy(), hypervisor.isBusy()]).toContain(false);
  await libvirt.kill();
  await survey;
});
