import { hostName } from "@trunkline/model";
import type { HypervisorEvent } from "@trunkline/ports";
import { demand, demandEqual, demandRefusal, demandSoon, never, stateOn, unknownVm } from "./clause.ts";
import type { ContractClause, ContractHarness } from "./clause.ts";

export const hypervisorContract: readonly ContractClause[] = [
  {
    duty: "a host keeps one mark for each controller, and shows it to the others",
    check: async ({ world, source, target }) => {
      const [own, other] = [world.hypervisor(source), world.hypervisor(target)];
      const first = { store: "a", machine: '<a> & "b"', startedAt: "1", role: "claims", counter: 1, ledMs: 0 } as const;
      const [renewed, second] = [{ ...first, role: "leads", counter: 2 } as const, { ...first, startedAt: "2" }];
      demandEqual(await own.renewMark?.(first, never), [], "the marks beside the first one");
      await own.renewMark?.(renewed, never);
      demandEqual(await own.renewMark?.(second, never), [renewed], "the marks beside the second one");
      demandEqual(await other.renewMark?.(second, never), [], "the marks of another host");
      for (const _ of ["present", "absent"]) await own.removeMark?.(first, never);
      demandEqual(await own.renewMark?.(second, never), [], "the marks after a removal");
      for (const hypervisor of [own, other]) await hypervisor.removeMark?.(second, never);
    },
  },
  {
    duty: "a running VM is listed by its own host only, with the name that the host has in the inventory",
    check: async ({ world, source, target, vm, vmName, isPersistent }) => {
      const [own, others] = await Promise.all(
        [source, target].map(async (host) => await world.hypervisor(host).listVms(never)),
      );
      const found = own?.find((candidate) => candidate.id === vm);
      demandEqual(
        [found?.name, found?.host, found?.power, found?.persistent],
        [vmName, source, "running", isPersistent],
        "name, host, power and persistence",
      );
      demand((found?.memoryMiB ?? 0) > 0, "the VM's memory is listed");
      demand(
        found?.macs.every((mac) => /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/.test(mac)) === true,
        "the VM's MAC addresses are lower case",
      );
      demand(others?.every((candidate) => candidate.id !== vm) === true, "the other host does not list the VM");
    },
  },
  {
    duty: "the domain state is running without a job on the VM's host, and absent on other hosts and for unknown VMs",
    check: async (harness) => {
      const { world, source, target } = harness;
      demand(
        /^running\/\S+ job none$/.test(await stateOn(harness, source)),
        `the VM runs without a job; its state is ${await stateOn(harness, source)}`,
      );
      demandEqual(await stateOn(harness, target), "absent", "the domain state on the other host");
      demandEqual(
        await world.hypervisor(source).domainState(unknownVm, never),
        { kind: "absent" },
        "the domain state of an unknown VM",
      );
    },
  },
  {
    duty: "a survey returns the same VMs as the list, and its counters grow",
    check: async ({ world, source, vm }) => {
      const hypervisor = world.hypervisor(source);
      const first = await hypervisor.survey(new Map(), never);
      const listed = await hypervisor.listVms(never);
      const known = new Map(listed.map((summary) => [summary.id, summary]));
      await world.clock.sleep(500, never);
      const second = await hypervisor.survey(known, never);
      const facts = await hypervisor.facts(never);
      const order = (left: { id: string }, right: { id: string }): number => (left.id < right.id ? -1 : 1);
      for (const survey of [first, second])
        demandEqual(
          survey.vms
            .map(({ id, name, host, power, reason, memoryMiB, macs, persistent }) => ({
              id,
              name,
              host,
              power,
              reason,
              memoryMiB,
              macs,
              persistent,
            }))
            .toSorted(order),
          listed.toSorted(order),
          "the VMs of the survey",
        );
      demandEqual(
        [second.hostname, second.hostUuid, second.arch, second.libvirtVersion],
        [facts.hostname, facts.hostUuid, facts.arch, facts.libvirtVersion],
        "the host's data in the survey",
      );
      demand(second.memoryFreeMiB > 0 && second.memoryFreeMiB <= second.memoryMiB, "free memory is part of the memory");
      const [before, after] = [first, second].map((survey) => survey.vms.find((candidate) => candidate.id === vm));
      demand((after?.cpuTimeNs ?? 0) > (before?.cpuTimeNs ?? Number.POSITIVE_INFINITY), "the VM's CPU time grows");
      demand((second.cpuBusyNs ?? 0) > (first.cpuBusyNs ?? Number.POSITIVE_INFINITY), "the host's CPU time grows");
      demand((after?.vcpus ?? 0) > 0 && second.cpuThreads > 0, "CPUs are counted");
      demand((after?.memoryInUseMiB ?? 0) > 0, "the VM's memory in use is known");
    },
  },
  {
    duty: "a host describes the requested VM, and returns undefined for a VM that it does not have",
    check: async ({ world, source, target, vm, vmName }) => {
      const described = await world.hypervisor(source).describeVm(vm, never);
      const listed = (await world.hypervisor(source).listVms(never)).find((candidate) => candidate.id === vm);
      demandEqual(
        [described?.id, described?.name, described?.memoryMiB, described?.nics.map((nic) => nic.mac), described?.job],
        [vm, vmName, listed?.memoryMiB, listed?.macs, "none"],
        "the description",
      );
      demand(described?.nics.every((nic) => nic.port !== undefined) === true, "a running VM's ports are known");
      demand((described?.memoryInUseBytes ?? 0) > 0, "the VM's memory in use is known");
      demandEqual(await world.hypervisor(target).describeVm(vm, never), undefined, "the description on the other host");
    },
  },
  {
    duty: "two hosts have different facts, with the names from the inventory, and are identified by hostname and UUID",
    check: async ({ world, source, target }) => {
      const [one, other] = await Promise.all(
        [source, target].map(async (host) => await world.hypervisor(host).facts(never)),
      );
      demand(one !== undefined && other !== undefined && one.hostUuid !== other.hostUuid, "each host has its own UUID");
      demandEqual([one.host, other.host], [source, target], "the hosts' names");
      demand(one.memoryFreeMiB > 0 && one.memoryFreeMiB <= one.memoryMiB, "free memory is part of the memory");
      const [declared] = world.inventory.hosts.filter((host) => host.name === source);
      demand(declared !== undefined, "the host is in the inventory");
      const { hostname, hostUuid } = await world.identify(declared, never);
      demandEqual([hostname, hostUuid], [one.hostname, one.hostUuid], "the host's identity");
    },
  },
  {
    duty: "the target offers the VM's machine type and accelerator, and offers nothing for an unknown architecture",
    check: async ({ world, source, target, vm }) => {
      const described = await world.hypervisor(source).describeVm(vm, never);
      const offer = await world.hypervisor(target).offers(described?.arch ?? "", never);
      demand(
        offer.machines.includes(described?.machine ?? "none"),
        `${described?.machine} is among ${offer.machines.join()}`,
      );
      demand(offer.accelerators.includes(described?.accelerator ?? "none"), `${described?.accelerator} is offered`);
      demandEqual(
        await world.hypervisor(target).offers("pdp11", never),
        { machines: [], accelerators: [] },
        "the offer for an unknown architecture",
      );
      if (described === undefined) return;
      demandEqual(
        (await world.hypervisor(target).compareCpu(described, never)).verdict,
        "compatible",
        "the result of the CPU comparison",
      );
    },
  },
  {
    duty: "the dirty rate of a running guest is measured over the requested time, or is undefined if the host cannot measure it",
    check: async ({ world, source, target, vm }) => {
      const startedMs = world.clock.nowMs();
      const sample = await world.hypervisor(source).measureDirtyRate(vm, 1000, never);
      demandEqual(
        await world.hypervisor(target).measureDirtyRate(unknownVm, 1000, never),
        undefined,
        "the dirty rate of an unknown VM",
      );
      if (sample === undefined) return;
      const tookMs = world.clock.nowMs() - startedMs;
      demand(sample.overMs >= 500 && sample.overMs <= tookMs, `${sample.overMs} ms were measured in ${tookMs} ms`);
      const { memoryMiB = 0 } = (await world.hypervisor(source).describeVm(vm, never)) ?? {};
      demand(
        sample.bytes >= 0 && sample.bytes <= memoryMiB * 1024 * 1024,
        "the guest dirties no more than its whole memory",
      );
    },
  },
  {
    duty: "the host of a VM announces the VM's addresses as often as requested, and other hosts refuse to",
    check: async ({ world, source, target, vm }) => {
      await world.hypervisor(source).announce(vm, never);
      await world.hypervisor(source).announce(vm, never);
      await demandRefusal(world.hypervisor(target).announce(vm, never), "host.failed", "announcing an absent VM");
    },
  },
  {
    duty: "without a transfer, there is no progress, an abort fails, and destroying an absent copy succeeds",
    check: async ({ world, source, target, vm }) => {
      demandEqual(await world.hypervisor(source).progress(vm, never), undefined, "the progress");
      await demandRefusal(world.hypervisor(source).abort(vm, never), "host.failed", "an abort without a job");
      await demandRefusal(world.hypervisor(target).resume(vm, never), "host.failed", "resuming an absent VM");
      await world.hypervisor(target).destroy(vm, never);
    },
  },
  {
    duty: "a host whose libvirt daemon is dead is unreachable for all calls and in the domain state, and other hosts still answer",
    check: async (harness) => {
      const { world, source, target, vm } = harness;
      const hypervisor = world.hypervisor(source);
      await hypervisor.listVms(never);
      await harness.silence(source);
      try {
        await demandRefusal(hypervisor.listVms(never), "host.unreachable", "listing the VMs of a dead daemon");
        await demandRefusal(hypervisor.survey(new Map(), never), "host.unreachable", "a survey of the dead daemon");
        await demandRefusal(hypervisor.facts(never), "host.unreachable", "reading the facts of the dead daemon");
        await demandRefusal(hypervisor.describeVm(vm, never), "host.unreachable", "describing a VM of the dead daemon");
        await demandRefusal(hypervisor.destroy(vm, never), "host.unreachable", "destroying a VM of the dead daemon");
        await demandRefusal(
          hypervisor.watch(() => undefined, never),
          "host.unreachable",
          "watching the dead daemon",
        );
        demandEqual(await hypervisor.progress(vm, never), undefined, "the progress of the VM");
        demandEqual(await stateOn(harness, source), "unreachable", "the domain state on the dead daemon's host");
        demandEqual(await stateOn(harness, target), "absent", "the domain state on the other host");
      } finally {
        await harness.restore(source);
      }
      demand(
        /^running\/\S+ job none$/.test(await stateOn(harness, source)),
        "the VM continued to run without the daemon",
      );
    },
  },
  {
    duty: "events report a VM that others stop or start, and a lost connection; after the end of watching, there are no events",
    check: async (harness) => {
      const { world, source, vm } = harness;
      const received: HypervisorEvent[] = [];
      const afterEnd: HypervisorEvent[] = [];
      const hasReceived = (text: string) => async (): Promise<boolean> =>
        received.some((event) => textOf(harness, event) === text);
      const stop = await world.hypervisor(source).watch((event) => received.push(event), never);
      const stopEarly = await world.hypervisor(source).watch((event) => afterEnd.push(event), never);
      stopEarly();
      await harness.stopVm(source);
      await demandSoon(harness, "the stop was reported", hasReceived("stopped ours"));
      const domainState = await world.hypervisor(source).domainState(vm, never);
      demand(
        domainState.kind === "absent" || (domainState.kind === "present" && domainState.power === "shutoff"),
        "the VM is stopped",
      );
      await harness.startVm(source);
      await demandSoon(harness, "the start was reported", hasReceived("started ours"));
      await harness.silence(source);
      try {
        await demandSoon(harness, "the loss was reported", hasReceived("connection-lost"));
      } finally {
        await harness.restore(source);
      }
      stop();
      demandEqual(afterEnd, [], "the events after the end of watching");
    },
  },
  {
    duty: "a call fails when its signal is aborted, but the domain state becomes unreachable instead",
    check: async ({ world, source, vm }) => {
      const aborted = AbortSignal.abort();
      const rejected = await world
        .hypervisor(source)
        .listVms(aborted)
        .then(
          () => false,
          () => true,
        );
      demand(rejected, "the aborted list fails");
      demandEqual((await world.hypervisor(source).domainState(vm, aborted)).kind, "unreachable", "the domain state");
    },
  },
  {
    duty: "calls to an unknown host fail with host.unknown; a host with a dead URI can be attached, and its calls fail with host.unreachable",
    check: async ({ world, source }) => {
      const ghost = hostName("ghost");
      const ask = async (): Promise<unknown> => await world.hypervisor(ghost).listVms(never);
      await demandRefusal(ask(), "host.unknown", "an unknown host");
      const [declared] = world.inventory.hosts.filter((host) => host.name === source);
      demand(declared !== undefined, "the host is in the inventory");
      const deadHost = { name: ghost, uri: "qemu+unix:///system?socket=/nonexistent/libvirt-sock" };
      await world.attach(deadHost);
      demand(
        world.inventory.hosts.some((host) => host.name === ghost),
        "the inventory contains the attached host",
      );
      await demandRefusal(ask(), "host.unreachable", "the first call to a dead URI");
      await demandRefusal(world.identify(deadHost, never), "host.unreachable", "identifying a dead URI");
      await world.detach(ghost);
      await demandRefusal(ask(), "host.unknown", "a host that was detached");
      demand(
        world.inventory.hosts.every((host) => host.name !== ghost),
        "the inventory does not contain the detached host",
      );
    },
  },
];

function textOf({ vm }: ContractHarness, event: HypervisorEvent): string {
  if (event.kind === "connection-lost") return event.kind;
  if (event.vm !== vm) return "other";
  const isMove = "byMigration" in event && event.byMigration;
  return `${event.kind} ${isMove ? "by migration" : "ours"}`;
}
