/** Finds the best CPU model that hosts share, and the VMs whose CPU ties them to some of these hosts. Changes nothing. */
import { cpuCommand, processorGroups } from "@trunkline/migration";
import type { HostProcessor } from "@trunkline/migration";
import { holdsMemory, hostName, hostNamed, isOlder } from "@trunkline/model";
import type { CpuBaseline, HostName, ProcessorGroup, Snapshot, TiedVm, Version, VmObservation } from "@trunkline/model";
import type { GuestKind, Hypervisor, World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { compareCpu } from "../facts/host/compare-cpu.ts";

type Hosts = Pick<World, "system" | "inventory" | "hypervisor">;
type Unchecked = CpuBaseline["unchecked"][number];

interface ReadHost {
  readonly hypervisor: Hypervisor;
  readonly libvirtVersion: Version;
  readonly guests: GuestKind;
  readonly processor: HostProcessor;
}

/** @param chosen empty: all hosts with libvirt. @throws host.unknown. */
export async function cpuBaselineOf(
  world: Hosts,
  { vms }: Pick<Snapshot, "vms">,
  chosen: readonly string[],
  signal: AbortSignal,
): Promise<CpuBaseline> {
  const { hosts } = world.inventory;
  const names =
    chosen.length === 0
      ? hosts.map(({ name }) => name)
      : chosen.map((name) => hostNamed(hosts, name)?.name ?? hostName(name));
  const { read, unchecked, groups } = await readProcessors(world, [...new Set(names)], signal);
  const model =
    unchecked.length === 0 ? await commonOf(read, signal) : { whyNone: "some of the hosts could not be read" };
  const ofHosts = read.map(async ({ hypervisor }) => {
    const found: (TiedVm | Unchecked)[] = [];
    for (const vm of vms.filter((one) => one.host === hypervisor.host && holdsMemory(one)))
      found.push(...(await tiesOf(world, vm, { groups, ...model }, signal)));
    return found;
  });
  const results = (await Promise.all(ofHosts)).flat();
  return {
    groups,
    ...model,
    tiedVms: results.filter((one): one is TiedVm => "excluded" in one),
    unchecked: [...unchecked, ...results.filter((one) => !("excluded" in one))],
  };
}

export async function readProcessors(
  world: Omit<Hosts, "system">,
  names: readonly HostName[],
  signal: AbortSignal,
): Promise<Pick<CpuBaseline, "groups" | "unchecked"> & { readonly read: readonly ReadHost[] }> {
  const answers = await Promise.all(
    names.map(async (name) => ({ name, answer: await tryRead(readHost(world.hypervisor(name), signal)) })),
  );
  const read = answers.flatMap(({ answer }) => (answer.known ? [answer.value] : []));
  return {
    read,
    groups: processorGroups(new Map(read.map(({ hypervisor, processor }) => [hypervisor.host, processor]))),
    unchecked: answers.flatMap(({ name, answer }) => (answer.known ? [] : [{ name, why: answer.why }])),
  };
}

async function readHost(hypervisor: Hypervisor, signal: AbortSignal): Promise<ReadHost> {
  const { arch, libvirtVersion } = await hypervisor.facts(signal);
  const { accelerators } = await hypervisor.offers(arch, signal);
  const guests = { arch, accelerator: accelerators.includes("kvm") ? "kvm" : "qemu", emulator: "" };
  const processor = await hypervisor.processor?.(guests, signal);
  if (processor === undefined) throw new Error("libvirt has no model for its processor");
  return { hypervisor, libvirtVersion, guests, processor };
}

/** The oldest libvirt chooses the model, because all others know its names. It prefers the model of its own host. */
async function commonOf(
  read: readonly ReadHost[],
  signal: AbortSignal,
): Promise<Pick<CpuBaseline, "common" | "whyNone">> {
  const oldest = read
    .toSorted((one, other) => one.processor.features.length - other.processor.features.length)
    .find((one) => read.every((other) => !isOlder(other.libvirtVersion, one.libvirtVersion)));
  if (oldest?.hypervisor.commonCpu === undefined) return { whyNone: "there is no host with libvirt" };
  const processors = read.map(({ processor }) => processor);
  if (processors.some(({ vendor }) => vendor !== oldest.processor.vendor))
    return { whyNone: "running VMs cannot migrate between vendors; choose hosts of one vendor" };
  const common = await tryRead(oldest.hypervisor.commonCpu(oldest.guests, processors, signal));
  return common.known ? { common: common.value } : { whyNone: common.why };
}

/** Asks one host of each other group. */
async function tiesOf(
  world: Hosts,
  { id, name, host, persistent }: VmObservation,
  { groups, common }: Pick<CpuBaseline, "groups" | "common">,
  signal: AbortSignal,
): Promise<readonly (TiedVm | Unchecked)[]> {
  const others = groups.filter(({ hosts }) => !hosts.includes(host));
  if (others.length === 0) return [];
  const source = world.hypervisor(host);
  const described = await tryRead(source.describeVm(id, signal));
  if (!described.known) return [{ name, why: described.why }];
  const vm = described.value;
  if (vm === undefined) return [];
  const refusals: (Pick<ProcessorGroup, "hosts"> & { readonly why: string })[] = [];
  const unchecked: Unchecked[] = [];
  for (const { hosts } of others) {
    const answer = await compareCpu(world, [source, world.hypervisor(hosts[0] ?? host)], vm, signal, groups);
    if (!answer.known) unchecked.push({ name, why: answer.why });
    else if (answer.value.verdict === "incompatible") refusals.push({ hosts, why: answer.value.why });
  }
  const excluded = refusals.flatMap(({ hosts }) => hosts);
  const command = common !== undefined && persistent ? cpuCommand(vm, common, groups) : undefined;
  const tied = refusals.slice(0, 1).map(({ why }) => ({ name, host, cpu: vm.cpuModel ?? "", excluded, why, command }));
  return [...tied, ...unchecked.slice(0, 1)];
}
