/**
 * Watches the facts of each host on which the restart of other hosts' VMs depends: mounts, devices, storage pools,
 * networks and machine types. The checks of a restart are repeated when one of them changes.
 */
import { namesOfHost, remembered, translatedPath } from "@trunkline/model";
import type { HostName, ImageObservation, Snapshot, VmDescription, VmDisk, VmId } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import type { StoredVm } from "../state/stored-vms.ts";
import { isLocalType } from "../facts/disks/disk-place.ts";
import { openedBy } from "../facts/disks/disk-proofs.ts";
import { folderOf, identifyFiles } from "../facts/disks/identify-files.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";

const limits = {
  /** Interval at which a host is asked. */
  factsMs: 240_000,
} as const;

/** What all VMs together need of a host. Equal needs are asked once. */
interface Needs {
  /** Folders of images and of other files, and block devices, each with a host that has the path. */
  readonly paths: ReadonlyMap<string, HostName>;
  /** One disk of each pool on a storage server. */
  readonly networkDisks: ReadonlyMap<string, VmDisk>;
  readonly architectures: ReadonlySet<string>;
  /** One VM for each set of secrets, filters and devices. */
  readonly equipment: ReadonlyMap<string, VmDescription>;
}

interface Reading {
  readonly atMs: number;
  readonly needs: string;
  readonly facts: ReadonlyMap<string, string>;
  readonly version: number;
}

export class RestartFacts {
  readonly #world: InformedWorld;
  readonly #readings = new Map<HostName, Reading>();
  #vms: ReadonlyMap<VmId, StoredVm> = new Map();
  #needs = needsOf([]);
  #needsText = "";

  constructor(world: InformedWorld) {
    this.#world = untilSilent(world);
  }

  /** Changes with each fact of the host. */
  versionOf(host: HostName): number {
    return this.#readings.get(host)?.version ?? 0;
  }

  /** Asks the hosts that are due. */
  async read({ hosts }: Snapshot, vms: ReadonlyMap<VmId, StoredVm>, signal: AbortSignal): Promise<void> {
    this.#learnNeeds(vms);
    const { clock } = this.#world;
    const due = hosts.filter(({ name, reach }) => {
      const { atMs = -Infinity, needs } = this.#readings.get(name) ?? {};
      return reach.kind === "up" && (needs !== this.#needsText || clock.nowMs() - atMs >= limits.factsMs);
    });
    await Promise.all(
      due.map(async ({ name }) => {
        const [atMs, before] = [clock.nowMs(), this.#readings.get(name)];
        const bounded = AbortSignal.any([signal, clock.deadline(sharedLimits.questionMs)]);
        const facts = await readFacts(this.#world, name, this.#needs, bounded);
        const hasChanged = [...facts].some(([key, fact]) => (before?.facts.get(key) ?? fact) !== fact);
        const version = (before?.version ?? 0) + Number(hasChanged);
        this.#readings.set(name, { atMs, needs: this.#needsText, facts, version });
      }),
    );
  }

  /** For a host that may have booted. */
  outdate(host: HostName): void {
    this.#readings.set(host, { atMs: -Infinity, needs: "", facts: new Map(), version: this.versionOf(host) + 1 });
  }

  #learnNeeds(vms: ReadonlyMap<VmId, StoredVm>): void {
    if (vms === this.#vms) return;
    [this.#vms, this.#needs] = [vms, needsOf([...vms.values()])];
    const { paths, networkDisks, architectures, equipment } = this.#needs;
    this.#needsText = [...paths.keys(), ...networkDisks.keys(), ...architectures, ...equipment.keys()]
      .toSorted()
      .join();
  }
}

function needsOf(vms: readonly StoredVm[]): Needs {
  const paths = new Map<string, HostName>();
  const networkDisks = new Map<string, VmDisk>();
  const equipment = new Map<string, VmDescription>();
  const described = vms.flatMap(({ host, description }) => (description === undefined ? [] : [{ host, description }]));
  for (const { host, description: vm } of described) {
    for (const { path } of vm.hostFiles) paths.set(folderOf(path), host);
    for (const disk of vm.disks)
      for (const backing of [disk.backing, ...(disk.backingChain ?? [])])
        if (backing.kind === "file") paths.set(folderOf(backing.path), host);
        else if (backing.kind === "block") paths.set(backing.path, host);
        else if (backing.kind === "network")
          remembered(networkDisks, JSON.stringify({ ...backing, name: backing.name.split("/")[0] }), () => ({
            ...disk,
            backing,
          }));
    remembered(equipment, JSON.stringify([vm.arch, vm.machine, vm.needs?.references, vm.needs?.tpmBackend]), () => vm);
  }
  const architectures = new Set(described.map(({ description }) => description.arch));
  return { paths, networkDisks, architectures, equipment };
}

async function readFacts(
  world: InformedWorld,
  host: HostName,
  needs: Needs,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const [hypervisor, files, { inventory }] = [world.hypervisor(host), world.files(host), world];
  const paths = [...needs.paths].map(
    ([path, of]) => translatedPath(path, namesOfHost(inventory, of), namesOfHost(inventory, host)) ?? path,
  );
  const pools = async () =>
    (await hypervisor.storagePools?.(signal, "none"))?.map(({ name, path, isActive }) => [name, path, isActive]);
  const bridges = world.knowledge.bridges.get(host)?.bridges.map(({ name, mtu, uplinks }) => [name, mtu, uplinks]);
  const questions: readonly (readonly [string, Promise<unknown>])[] = [
    ["pools", pools()],
    ["networks", hypervisor.networks(signal)],
    ...[...needs.architectures].map((arch) => [arch, hypervisor.offers(arch, signal)] as const),
    ...[...needs.equipment].map(([key, vm]) => [key, hypervisor.equipment(vm, signal)] as const),
    ...[...needs.networkDisks].map(([key, disk]) => [key, openedBy(files, disk, signal)] as const),
  ];
  const [places, answers] = await Promise.all([
    paths.length === 0 ? [] : identifyFiles(files, paths, signal),
    Promise.all(questions.map(async ([key, question]) => [key, JSON.stringify(await tryRead(question))] as const)),
  ]);
  return new Map([
    ...answers,
    ...(bridges === undefined ? [] : [["bridges", JSON.stringify(bridges)] as const]),
    ...places.map((place, at) => [paths[at] ?? "", placeText(place)] as const),
  ]);
}

/** The time of a local folder shows that a copy, such as an ISO image, was added or deleted. */
function placeText({ place }: ImageObservation): string {
  if (place.kind !== "file") return place.kind === "device" ? JSON.stringify(place) : place.kind;
  const { inode, mount, modifiedS } = place;
  return JSON.stringify([inode, mount, isLocalType(mount?.type ?? "") ? modifiedS : null]);
}
