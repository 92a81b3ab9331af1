import { TrunklineError, commandLine, isInStandby, storageLockOf, unknownsText, vmsNamed } from "@trunkline/model";
import type {
  FirstPlace,
  HostName,
  Slowdown,
  Snapshot,
  VmDetails,
  VmId,
  VmObservation,
  VmPlacement,
  VmTraffic,
} from "@trunkline/model";
import type { Command } from "commander";
import { firstPlaceOf, targetsOf, withFabric } from "@trunkline/scheduler";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { firstPlaceText, targetsText } from "../../output/balance-text.ts";
import { savedSnapshot } from "../../access/saved-snapshot.ts";
import { note, printJson, printText } from "../../output/print.ts";
import { localTime } from "../../output/units.ts";
import { noCpuUseText, vmListText, vmText, containersOf, containerTable } from "../../output/vm-text.ts";
import { addMigrateCommand } from "./migrate.ts";
import { memoryOf, positiveInteger } from "./move-options.ts";
import { addVmDefinitionCommand } from "./vm-definition.ts";
import { addVmHistoryCommand } from "./vm-history.ts";
import { addVmPowerCommands } from "./vm-power.ts";
import { objectAlarms, withAlarms } from "../../access/object-alarms.ts";
import { titledVerdict } from "../../output/verdict-text.ts";
import { peersText } from "../../output/traffic-text.ts";
import { paragraphs } from "../../output/lines.ts";
import { currentState } from "../../access/current-state.ts";

export function addVmCommands(program: Command): void {
  const vm = program.command("vm").description("virtual machines: list, migrate, start, stop");
  vm.command("list")
    .description("list all VMs; shows the last known state for unreachable hosts")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  vm.command("show")
    .argument("<vm>", "name or UUID")
    .description("show a VM with its load, disks, networks, alarms and what may slow it")
    .action(async (wanted: string, _: unknown, command: Command) => {
      await show(wanted, command.optsWithGlobals<GlobalOptions>());
    });
  addVmHistoryCommand(vm);
  addMigrateCommand(vm);
  vm.command("place")
    .argument("[vm]", "stopped VM; for a new VM, use --memory and --vcpus instead")
    .option("--memory <mib>", "memory of a new VM, such as 512 or 4G")
    .option("--vcpus <n>", "virtual CPUs of a new VM", "1")
    .option("--from <file>", "use a saved snapshot")
    .description("find the best host for a stopped or new VM")
    .action(async (wanted: string | undefined, _: unknown, command: Command) => {
      await place(wanted, command.optsWithGlobals<PlaceOptions>());
    });
  addVmPowerCommands(vm);
  addVmDefinitionCommand(vm);
  vm.command("targets")
    .argument("<vm>", "name or UUID")
    .option("--from <file>", "use a saved snapshot")
    .description("list possible targets for a running VM, best first")
    .action(async (wanted: string, _: unknown, command: Command) => {
      await targets(wanted, command.optsWithGlobals<TargetOptions>());
    });
}

interface TargetOptions extends GlobalOptions {
  readonly from?: string;
}

interface PlaceOptions extends TargetOptions {
  readonly memory?: string;
  readonly vcpus?: string;
}

async function placementSnapshot(options: TargetOptions): Promise<Snapshot> {
  if (options.from !== undefined) return await savedSnapshot(options.from);
  return await withClient(options, { acts: false }, async (access) => {
    const { fabric } = await access.client.call("fabric.show", {}, { signal: requestTimeout("long") });
    return withFabric(await freshSnapshot(access), fabric);
  });
}

async function place(wanted: string | undefined, options: PlaceOptions): Promise<void> {
  const snapshot = await placementSnapshot(options);
  const vm = wanted === undefined ? undefined : stoppedVm(snapshot, wanted);
  const ranked = firstPlaceOf(vm ?? sizeOf(options), snapshot);
  const isManaged = snapshot.hosts.some(({ name, manager }) => name === vm?.host && manager !== undefined);
  const answer =
    vm === undefined || options.from !== undefined || isManaged ? ranked : await withChecks(ranked, vm.id, options);
  if (options.json === true) printJson(answer);
  else printText(firstPlaceText(answer, snapshot.hosts));
  if (answer.best === null) process.exitCode = 1;
}

/** Closes the hosts on which a dry run of the VM's start fails. */
async function withChecks({ hosts, closed }: FirstPlace, id: VmId, options: GlobalOptions): Promise<FirstPlace> {
  const refused = new Map<HostName, string>();
  await withClient(options, { acts: false }, async ({ client }) => {
    for (const { host } of hosts)
      try {
        await client.call("vms.start-plan", { params: { id }, query: { host } }, { signal: requestTimeout("long") });
      } catch (error) {
        if (!(error instanceof TrunklineError) || error.code !== "vm.no-place") throw error;
        refused.set(host, error.message.split(`\n  ${host}: `)[1]?.split("\n")[0] ?? error.message);
      }
  });
  const open = hosts.filter(({ host }) => !refused.has(host));
  const others = [...refused].map(([host, why]) => ({ host, why }));
  return { best: open[0]?.host ?? null, hosts: open, closed: [...others, ...closed] };
}

function sizeOf({ memory, vcpus }: PlaceOptions): { readonly memoryMiB: number; readonly vcpus: number } {
  if (memory === undefined)
    throw new TrunklineError("usage.invalid", "specify a stopped VM, or the size of a new VM", {
      hint: "For example: trunkline vm place --memory 4G --vcpus 2",
    });
  return { memoryMiB: memoryOf("--memory", memory), vcpus: positiveInteger("--vcpus", vcpus ?? "1") };
}

function stoppedVm({ vms }: Snapshot, wanted: string): VmObservation {
  const found = vmsNamed(vms, wanted);
  const running = found.find(({ power }) => power !== "shutoff" && power !== "crashed");
  if (running !== undefined)
    throw new TrunklineError("usage.invalid", `${wanted} already runs on ${running.host}`, {
      hint: `List other hosts for it with: ${commandLine`trunkline vm targets ${wanted}`}`,
    });
  const [vm, other] = found;
  if (vm === undefined) throw new TrunklineError("vm.unknown", `no reachable host has a VM "${wanted}"`);
  if (other !== undefined && other.id !== vm.id)
    throw new TrunklineError("vm.ambiguous", `several VMs match "${wanted}": ${vm.id}, ${other.id}`);
  return vm;
}

async function targets(wanted: string, options: TargetOptions): Promise<void> {
  const unknownVm = (): TrunklineError => new TrunklineError("vm.unknown", `no reachable host runs a VM "${wanted}"`);
  const idIn = ({ vms }: Snapshot): VmId => {
    const ids = [...new Set(vmsNamed(vms, wanted).map(({ id }) => id))];
    if (ids.length > 1)
      throw new TrunklineError("vm.ambiguous", `${ids.length} VMs match "${wanted}": ${ids.join(", ")}`);
    if (ids[0] === undefined) throw unknownVm();
    return ids[0];
  };
  const snapshot = options.from === undefined ? undefined : await savedSnapshot(options.from);
  const answer =
    snapshot === undefined
      ? await withClient(options, { acts: false }, async (access) => {
          const params = { id: idIn(await freshSnapshot(access)) };
          return await access.client.call("vms.targets", { params }, { signal: requestTimeout("long") });
        })
      : targetsOf({ snapshot, arrivals: [], resting: new Map() }, idIn(snapshot));
  if (answer === undefined) throw unknownVm();
  if (options.json === true) printJson(answer);
  else
    printText([
      targetsText(answer, options.verbose),
      (answer.unknowns ?? []).map((unknown) => unknownsText([unknown])),
    ]);
}

async function list(options: GlobalOptions): Promise<void> {
  const { vms, hosts, takenAt, isEmbedded, alarms, listed } = await withClient(
    options,
    { acts: false },
    async (access) => {
      const { snapshot, vms: current } = await currentState(access);
      return {
        ...snapshot,
        listed: current,
        isEmbedded: access.isEmbedded,
        alarms: options.json === true ? null : await objectAlarms(access, snapshot.vms),
      };
    },
  );
  const neverRead = new Set(hosts.filter(({ figures }) => figures === null).map(({ name }) => name));
  const silent = hosts.flatMap(({ name, reach }) =>
    reach.kind === "unreachable" ? [{ host: name, why: reach.why, since: reach.since }] : [],
  );
  if (options.json === true) {
    printJson({ takenAt, vms, silent, containers: containersOf(hosts) });
    return;
  }
  printText(withAlarms(paragraphs([vmListText(listed, takenAt, options), ...containerTable(hosts)]), alarms));
  if (isEmbedded && vms.length > 0 && vms.every(({ cpuUsedRatio }) => cpuUsedRatio === null)) note(noCpuUseText);
  for (const { host, why, since } of silent) {
    if (hosts.some((one) => one.name === host && isInStandby(one))) {
      note(`${host} is in standby`);
      continue;
    }
    const isKnown = !neverRead.has(host) || vms.some((vm) => vm.host === host);
    const itsVms = isKnown ? "shown with their last known state" : "unknown";
    note(`${host} has been unreachable since ${localTime(since)}; its VMs are ${itsVms}: ${why}`);
  }
}

async function show(wanted: string, options: GlobalOptions): Promise<void> {
  const { found, shown, alarms, slowdowns, traffic, ...facts } = await withClient(
    options,
    { acts: false },
    async (access) => {
      const all = vmsNamed((await freshSnapshot(access)).vms, wanted);
      const entries = await Promise.all(
        [...new Set(all.map(({ id }) => id))].map(
          async (id) => await access.client.call("vms.show", { params: { id } }, { signal: requestTimeout() }),
        ),
      );
      const copies = entries.flatMap(({ vm, strayCopies }) => [vm, ...strayCopies]);
      const [details, placement, own, causes, peers] = await Promise.all([
        detailsOf(access, copies[0]),
        lastPlacement(access, copies[0]),
        objectAlarms(access, copies),
        slowdownsOf(access, copies[0]),
        trafficOf(access, copies[0]),
      ]);
      return { found: all, shown: copies, details, placement, alarms: own, slowdowns: causes, traffic: peers };
    },
  );
  if (found.length === 0) throw new TrunklineError("vm.unknown", `no reachable host has a VM "${wanted}"`);
  if (options.json === true) {
    const disks = facts.details?.disks.map((disk) => ({ target: disk.target, ...storageLockOf(disk) })) ?? null;
    printJson({ vm: shown[0], copies: found, disks, placement: facts.placement, alarms, slowdowns, traffic });
    return;
  }
  const texts = shown.map((vm, at) =>
    vmText(vm, at === 0 ? facts : { details: null, placement: null }, options.verbose),
  );
  const parts = [...texts, slowdowns?.map(titledVerdict), traffic && peersText(traffic, options.verbose)];
  printText(withAlarms(paragraphs(parts.map((part) => part ?? [])), alarms));
}

/** Only a running controller has the two readings that CPU figures need. */
async function slowdownsOf(
  { client, isEmbedded }: Access,
  vm: VmObservation | undefined,
): Promise<readonly Slowdown[] | null> {
  if (vm === undefined || isEmbedded) return null;
  const call = client.call("vms.slowdowns", { params: { id: vm.id } }, { signal: requestTimeout() });
  return (await call.catch(() => undefined))?.items ?? null;
}

async function trafficOf({ client }: Access, vm: VmObservation | undefined): Promise<VmTraffic | null> {
  if (vm === undefined || vm.power === "shutoff") return null;
  return await client.call("vms.traffic", { params: { id: vm.id } }, { signal: requestTimeout() }).catch(() => null);
}

async function lastPlacement({ client }: Access, vm: VmObservation | undefined): Promise<VmPlacement | null> {
  if (vm === undefined) return null;
  const call = client.call("vms.placements", { params: { id: vm.id } }, { signal: requestTimeout() });
  const [latest] = (await call.catch(() => undefined))?.places ?? [];
  return latest?.host === vm.host ? latest : null;
}

async function detailsOf({ client }: Access, vm: VmObservation | undefined): Promise<VmDetails | null> {
  if (vm === undefined || vm.isLastSeen) return null;
  return await client.call("vms.details", { params: { id: vm.id } }, { signal: requestTimeout() }).catch(() => null);
}
