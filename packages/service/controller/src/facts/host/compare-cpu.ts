/** Asks two hosts whether a running guest keeps its CPU. Migrations and the common CPU model use the same answer. */
import {
  beyondSource,
  compareProcessors,
  known,
  mayKeepFeatures,
  openEndedCpuModes,
  unknown,
  withKeptFeatures,
} from "@trunkline/migration";
import type { CpuComparison, Known } from "@trunkline/migration";
import type { VmDescription } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";

type Host = Pick<Hypervisor, "host" | "compareCpu" | "processor" | "offers" | "facts">;
/** The source is undefined if it does not answer. */
type Ends = readonly [source: Host | undefined, target: Host];

const answers = new WeakMap<object, Map<string, Promise<Known<CpuComparison>>>>();

/** @param plan VMs of the same plan share the answer for the same CPU and hosts. */
export async function compareCpu(
  world: Pick<World, "system">,
  ends: Ends,
  vm: VmDescription,
  signal: AbortSignal,
  plan: object = {},
): Promise<Known<CpuComparison>> {
  const shared = answers.get(plan) ?? new Map<string, Promise<Known<CpuComparison>>>();
  answers.set(plan, shared);
  const key = JSON.stringify([
    ends.map((end) => end?.host),
    vm.cpuXml,
    vm.arch,
    vm.accelerator,
    vm.emulator,
    vm.machine,
  ]);
  const answer = shared.get(key) ?? compareGuest(world, ends, vm, signal);
  shared.set(key, answer);
  if (!(await answer).known) shared.delete(key);
  return await answer;
}

async function compareGuest(
  world: Pick<World, "system">,
  ends: Ends,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<Known<CpuComparison>> {
  const isOpenEnded = openEndedCpuModes.includes(vm.cpuModel ?? "");
  const found = await (isOpenEnded ? compareHosts(world, ends, vm, signal) : compareModel(ends, vm, signal));
  if (!found.known || !mayKeepFeatures(found.value)) return found;
  const [, target] = ends;
  const read = await tryRead(Promise.all([target.processor?.(vm, signal), target.facts(signal)]));
  if (!read.known) return found;
  const [processor, { hypervisorVersion }] = read.value;
  return known(withKeptFeatures(found.value, vm.machine, { vendor: processor?.vendor, qemu: hypervisorVersion }));
}

async function compareModel(
  [source, target]: Ends,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<Known<CpuComparison>> {
  const onTarget = await tryRead(target.compareCpu(vm, signal));
  if (!onTarget.known || onTarget.value.missing === undefined || source === undefined) return onTarget;
  const onSource = await tryRead(source.compareCpu(vm, signal));
  return onSource.known ? known(beyondSource(onTarget.value, onSource.value)) : onTarget;
}

async function compareHosts(
  world: Pick<World, "system">,
  ends: Ends,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<Known<CpuComparison>> {
  const notKnown = (why: string): Known<never> =>
    unknown(`the CPU mode ${vm.cpuModel ?? ""} gives the guest all features of its host, and ${why}`);
  const processors = await tryRead(Promise.all(ends.map(async (host) => await host?.processor?.(vm, signal))));
  if (!processors.known) return notKnown(processors.why);
  const [source, target] = processors.value;
  if (source !== undefined && target !== undefined)
    return known(compareProcessors(source, target, vm.guestCpu?.hiddenFeatures));
  // libvirt has no host model on arm64, so only equal hosts are proven there.
  const offers = await tryRead(Promise.all(ends.map(async (host) => (await host?.offers(vm.arch, signal))?.hostCpu)));
  const named = offers.known ? offers.value : [];
  const byKernel = async (host: Host | undefined): Promise<string | undefined> => {
    const answer = host && (await world.system(host.host)?.armProcessor(signal));
    return answer?.known === true ? answer.value : undefined;
  };
  // libvirt has no model name for some processors, such as Neoverse V2.
  const [own, other] =
    vm.arch === "aarch64" && named.includes(undefined) ? await Promise.all(ends.map(byKernel)) : named;
  if (own === undefined || other === undefined) return notKnown("a host did not report its CPU");
  return own === other
    ? known({ verdict: "compatible", why: "both hosts have the same CPU" })
    : notKnown("the hosts have different CPUs");
}
