import type { CpuComparison, HostProcessor } from "@trunkline/migration";
import type {
  ConsoleKind,
  CpuDefinition,
  DirtySample,
  GuestSigns,
  HostEquipment,
  HostFacts,
  HostName,
  DomainState,
  Renames,
  TransferFigures,
  VirtualNetwork,
  VmCheckpoint,
  VmDescription,
  VmDisk,
  VmId,
  VmSnapshot,
  VmSummary,
  ControllerMark,
} from "@trunkline/model";
import { TrunklineError, messageOf, powerTimeoutMs, markKeyOf } from "@trunkline/model";
import type {
  DiskCopyOrder,
  DiskJobs,
  DiskPlaces,
  DiskSize,
  EmulatorOffer,
  HostSurvey,
  Hypervisor,
  HypervisorEvent,
  ImageUser,
  NewVolume,
  PoolFolder,
  StoragePoolReading,
  StoragePools,
  StorageRoom,
  StoredDefinition,
  StoredDiskChange,
  TransferBounds,
  TransferProgress,
  VmConsoleLine,
  VmDiskError,
  VmDisks,
  WantedVolumes,
  VmImages,
  VmSnapshots,
  VmSurvey,
} from "@trunkline/ports";
import { simulatedConsole } from "../console/line.ts";
import { definitionXml } from "../host/definition-xml.ts";
import type { Descriptions } from "../host/descriptions.ts";
import type { Host } from "../host/host.ts";
import { pace } from "../limits.ts";
import { migrationOf } from "../transfer/migration.ts";
import { dirtiedBytes } from "../transfer/sender.ts";
import type { Answer, Connection } from "./connection.ts";
import { descriptions, forgetSnapshot, restoreCheckpoint, restoreSnapshot } from "./description-operations.ts";
import {
  cancelDiskCopy,
  createVolume,
  diskErrors,
  diskPlaces,
  diskSizes,
  limitDiskCopy,
  removeVolume,
  roomFor,
  startDiskCopy,
  storagePools,
  storeCopiedDisk,
  storeLiveDisk,
  suspendVm,
  switchDisk,
  vmDisks,
} from "./disk-operations.ts";
import type { CallName } from "./faults.ts";
import type { ControlLine } from "./process.ts";
import { describe, descriptionOf, factsOf, imagesOf, offerOf, summariesOf, surveyOf } from "./host-answers.ts";
import {
  defineVm,
  noDomain,
  noDomainCode,
  operationInvalid,
  powerOffVm,
  rebootVm,
  resetVm,
  setAutostart,
  shutDownVm,
  startVm,
  undefineVm,
} from "./vm-operations.ts";

interface Question {
  readonly name: CallName;
  readonly doing: string;
  readonly vm?: VmId;
  readonly signal: AbortSignal;
  readonly deadlineMs?: number;
  readonly thinkMs?: number;
}

export class SimulatedHypervisor implements Hypervisor, DiskJobs, StoragePools, VmSnapshots {
  readonly host: HostName;
  readonly uri: string;
  readonly #line: ControlLine;

  constructor(host: HostName, uri: string, line: ControlLine) {
    this.host = host;
    this.uri = uri;
    this.#line = line;
  }

  async listVms(signal: AbortSignal): Promise<readonly VmSummary[]> {
    return await this.#ask({ name: "list", doing: "list its VMs", signal }, (host) => summariesOf(host, this.host));
  }

  /** Reads all VMs, even those with known data, because a complete survey costs nothing in the simulation. */
  async survey(_known: ReadonlyMap<VmId, VmSummary>, signal: AbortSignal): Promise<HostSurvey> {
    return await this.#ask({ name: "survey", doing: "report its state", signal }, (host) => {
      const vms: readonly VmSurvey[] = surveyOf(host, this.host);
      const { vms: _vms, host: _host, ...facts } = factsOf(host, this.host);
      return {
        ...facts,
        cpuThreads: host.spec.cpuThreads,
        cpuBusyNs: Math.round(host.cpuBusyNs),
        uptimeMs: host.uptimeMs,
        vms,
      };
    });
  }

  async domainState(vm: VmId, signal: AbortSignal): Promise<DomainState> {
    const question = { name: "domainState", doing: "report the state of its copy", vm, signal } as const;
    try {
      return await this.#answered<DomainState>({ ...question, deadlineMs: pace.observeDeadlineMs }, (host, answer) => {
        // A hung monitor does not answer the query for the migration job.
        if (migrationOf(host.copies.get(vm))?.isMonitorHung !== true) answer.done(host.domainState(vm));
      });
    } catch (error) {
      return { kind: "unreachable", why: messageOf(error) };
    }
  }

  async describeVm(vm: VmId, signal: AbortSignal): Promise<VmDescription | undefined> {
    return await this.#ask({ name: "describe", doing: `describe VM ${vm}`, vm, signal }, (host) => describe(host, vm));
  }

  async facts(signal: AbortSignal): Promise<HostFacts> {
    return await this.#ask({ name: "facts", doing: "report its version and size", signal }, (host) =>
      factsOf(host, this.host),
    );
  }

  async offers(arch: string, signal: AbortSignal): Promise<EmulatorOffer> {
    return await this.#ask({ name: "offers", doing: "list its emulators", signal }, (host) => offerOf(host, arch));
  }

  async compareCpu(vm: VmDescription, signal: AbortSignal): Promise<CpuComparison> {
    const question = { name: "compare-cpu", doing: "compare the guest's CPU", vm: vm.id, signal } as const;
    return await this.#ask(question, ({ spec: { cpuModels } }) => {
      const { cpuModel = "" } = vm;
      if (cpuModels === undefined || cpuModels.includes(cpuModel))
        return {
          verdict: "compatible",
          why: "libvirt compared the CPU model with the models that the host can emulate",
        };
      return { verdict: "incompatible", why: `the CPU model ${cpuModel} is not among ${cpuModels.join(", ")}` };
    });
  }

  /** The CPU models of a simulated host stand for its features. */
  async processor(_guests: unknown, signal: AbortSignal): Promise<HostProcessor> {
    return await this.#ask(
      { name: "offers", doing: "describe its processor", signal },
      ({ spec: { cpuModels = ["qemu64"] } }) => ({
        model: cpuModels.at(-1) ?? "",
        features: cpuModels.toSorted(),
      }),
    );
  }

  async commonCpu(guests: unknown, processors: readonly HostProcessor[], signal: AbortSignal): Promise<CpuDefinition> {
    const own = await this.processor(guests, signal);
    const model = [own.model, ...own.features].find((name) =>
      processors.every(({ features }) => features.includes(name)),
    );
    if (model === undefined) throw new TrunklineError("host.failed", "the hosts share no CPU model");
    return { model, required: [], disabled: [], xml: `<cpu mode='custom' match='exact'><model>${model}</model></cpu>` };
  }

  async networks(signal: AbortSignal): Promise<readonly VirtualNetwork[]> {
    return await this.#ask({ name: "facts", doing: "list its networks", signal }, () => []);
  }

  async equipment(_vm: VmDescription, signal: AbortSignal): Promise<HostEquipment> {
    const question = { name: "facts", doing: "list its equipment for VMs", signal } as const;
    return await this.#ask(question, () => ({ tpmBackends: ["emulator"] }));
  }

  async guestAddresses(vm: VmId, signal: AbortSignal): Promise<readonly string[]> {
    return await this.#ask({ name: "facts", doing: "list the VM's addresses", vm, signal }, (host) => {
      const address = host.copies.get(vm)?.vm.address;
      return address === undefined ? [] : [address];
    });
  }

  async storedDefinition(vm: VmId, signal: AbortSignal): Promise<StoredDefinition | undefined> {
    const question = { name: "describe", doing: "read the VM's definition", vm, signal } as const;
    return await this.#ask(question, (host) => {
      const known = host.definitions.get(vm)?.vm ?? host.copies.get(vm)?.vm;
      if (known === undefined) return undefined;
      const disks = host.storedDisksOf(known);
      return {
        isAutostarted: host.autostarted.has(vm),
        description: descriptionOf(known, disks),
        ...(host.savedMemory.has(vm) ? { hasSavedMemory: true } : {}),
        settings: {},
        xml: definitionXml(known, disks),
        ...known.stateFiles,
      };
    });
  }

  async snapshots(vm: VmId, signal: AbortSignal): Promise<readonly VmSnapshot[]> {
    return (await this.#descriptions(vm, signal)).snapshots;
  }

  async forgetSnapshots(vm: VmId, names: readonly string[], signal: AbortSignal): Promise<void> {
    const question = { name: "forget-snapshot", doing: "forget a snapshot", vm, signal } as const;
    for (const name of names.toReversed())
      await this.#act(question, (host, answer) => forgetSnapshot(host, vm, name, answer));
  }

  async restoreSnapshot(vm: VmId, snapshot: VmSnapshot, signal: AbortSignal): Promise<void> {
    const question = { name: "restore-snapshot", doing: "restore a snapshot", vm, signal } as const;
    await this.#act(question, (host, answer) => restoreSnapshot(host, vm, snapshot, answer));
  }

  async checkpoints(vm: VmId, signal: AbortSignal): Promise<readonly VmCheckpoint[]> {
    return (await this.#descriptions(vm, signal)).checkpoints;
  }

  async restoreCheckpoint(vm: VmId, checkpoint: VmCheckpoint, signal: AbortSignal): Promise<void> {
    const question = { name: "restore-checkpoint", doing: "restore a checkpoint", vm, signal } as const;
    await this.#act(question, (host, answer) => restoreCheckpoint(host, vm, checkpoint, answer));
  }

  async #descriptions(vm: VmId, signal: AbortSignal): Promise<Descriptions> {
    const question = { name: "list-descriptions", doing: "list snapshots and checkpoints", vm, signal } as const;
    return await this.#answered<Descriptions>(question, (host, answer) => descriptions(host, vm, answer));
  }

  async setAutostart(vm: VmId, isOn: boolean, signal: AbortSignal): Promise<void> {
    const question = { name: "autostart", doing: "start the VM with the host", vm, signal } as const;
    await this.#act(question, (host, answer) => setAutostart(host, vm, isOn, answer));
  }

  async define(xml: string, signal: AbortSignal, renames?: Renames): Promise<void> {
    await this.#act({ name: "define", doing: "define the VM", signal }, (host, answer) =>
      defineVm(host, xml, answer, renames),
    );
  }

  async undefine(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "undefine", doing: "remove the VM's definition", vm, signal } as const;
    await this.#act(question, (host, answer) => undefineVm(host, vm, answer));
  }

  async start(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "start-vm", doing: "start the VM", vm, signal } as const;
    await this.#act(question, (host, answer) => startVm(host, vm, answer));
  }

  async shutDown(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "shut-down-vm", doing: "shut the guest down", vm, signal } as const;
    await this.#act(question, (host, answer) => shutDownVm(host, vm, answer));
  }

  async reboot(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "reboot-vm", doing: "reboot the guest", vm, signal } as const;
    await this.#act(question, (host, answer) => rebootVm(host, vm, answer));
  }

  async powerOff(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "power-off-vm", doing: "power the VM off", vm, signal } as const;
    await this.#act(question, (host, answer) => powerOffVm(host, vm, answer));
  }

  async openConsole(vm: VmId, kind: ConsoleKind, signal: AbortSignal): Promise<VmConsoleLine> {
    const question = { name: "open-console", doing: "open the VM's console", vm, signal } as const;
    return await this.#answered<VmConsoleLine>(question, (host, answer) => {
      const copy = host.copies.get(vm);
      if (copy === undefined) answer.refuse(noDomain(vm), noDomainCode);
      else answer.done(simulatedConsole(copy.vm.name, kind, (end) => host.onEnd(copy, end)));
    });
  }

  async guestSystem(vm: VmId, signal: AbortSignal): Promise<string | undefined> {
    const question = { name: "describe", doing: "identify the guest's system", vm, signal } as const;
    return await this.#ask(question, (host) => (host.copies.has(vm) ? "a simulated guest" : undefined));
  }

  async guestSigns(vm: VmId, signal: AbortSignal): Promise<GuestSigns> {
    const question = { name: "describe", doing: "report the state of the guest", vm, signal } as const;
    return await this.#ask(question, (host): GuestSigns => {
      host.settleLoad();
      const copy = host.copies.get(vm);
      if (copy === undefined) return { agent: "absent", ioBytes: undefined };
      return { agent: copy.isHung ? "silent" : "answers", ioBytes: Math.round(copy.trafficBytes) };
    });
  }

  async reset(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "reset-vm", doing: "reset the VM", vm, signal } as const;
    await this.#act(question, (host, answer) => resetVm(host, vm, answer));
  }

  async diskSizes(vm: VmId, disks: readonly string[], signal: AbortSignal): Promise<readonly DiskSize[] | undefined> {
    const question = { name: "describe", doing: "report the size of the disks", vm, signal } as const;
    return await this.#ask(question, (host) => diskSizes(host, vm, disks));
  }

  async roomFor(path: string, signal: AbortSignal): Promise<StorageRoom | undefined> {
    return await this.#ask({ name: "facts", doing: "report its free storage", signal }, (host) => roomFor(host, path));
  }

  async inFolder<T>(folder: string, work: (folder: PoolFolder) => Promise<T>, signal: AbortSignal): Promise<T> {
    const ask = async <Answer>(answer: (host: Host) => Answer): Promise<Answer> =>
      await this.#ask({ name: "facts", doing: `look into ${folder}`, signal }, answer);
    const { spec, shared } = await ask((host) => host);
    const marker = (): string => {
      const path = shared.storage.addMarker(spec, folder);
      if (path === undefined) throw new TrunklineError("host.failed", `${this.host} has no folder ${folder}`);
      return path;
    };
    return await work({
      refresh: async () => await ask(() => undefined),
      file: async (name) =>
        await ask(() => {
          const path = `${folder}/${name}`;
          const exists = (shared.storage.find(spec, path) ?? shared.storage.markerInode(spec, path)) !== undefined;
          return exists ? { modifiedNs: 0n } : undefined;
        }),
      withMarker: async (withName) => {
        const path = marker();
        return await withName(path.slice(folder.length + 1)).finally(() => shared.storage.removeMarker(spec, path));
      },
    });
  }

  async storagePools(signal: AbortSignal, volumes?: WantedVolumes): Promise<readonly StoragePoolReading[]> {
    return await this.#ask({ name: "facts", doing: "list its storage pools", signal }, (host) =>
      storagePools(host, volumes),
    );
  }

  async diskErrors(signal: AbortSignal): Promise<readonly VmDiskError[]> {
    return await this.#ask({ name: "facts", doing: "list failed disks", signal }, diskErrors);
  }

  async vmDisks(signal: AbortSignal): Promise<readonly VmDisks[]> {
    return await this.#ask({ name: "facts", doing: "list the disks of its VMs", signal }, vmDisks);
  }

  async imageUsers(signal: AbortSignal): Promise<readonly ImageUser[]> {
    const question = { name: "facts", doing: "list the users of images", signal } as const;
    return await this.#ask(question, (host) => imagesOf(host, ""));
  }

  async imagesInUse(signal: AbortSignal, fileName = ""): Promise<readonly VmImages[]> {
    const question = { name: "facts", doing: "list the images of its VMs", signal } as const;
    return await this.#ask(question, (host) => imagesOf(host, fileName));
  }

  async autostartedVms(signal: AbortSignal): Promise<ReadonlySet<VmId>> {
    return await this.#ask(
      { name: "facts", doing: "list its VMs with autostart", signal },
      (host) => new Set(host.autostarted),
    );
  }

  async renewMark(mark: ControllerMark, signal: AbortSignal): Promise<readonly ControllerMark[]> {
    const key = markKeyOf(mark);
    await this.#line.withMarks(signal, (marks) => marks.set(key, mark));
    return await this.#line.withMarks(signal, (marks) => [...marks.values()].filter((one) => markKeyOf(one) !== key));
  }

  async removeMark(mark: ControllerMark, signal: AbortSignal): Promise<void> {
    await this.#line.withMarks(signal, (marks) => marks.delete(markKeyOf(mark)));
  }

  async activeImages(signal: AbortSignal, only?: ReadonlySet<VmId>): Promise<ReadonlyMap<VmId, readonly string[]>> {
    return await this.#ask(
      { name: "facts", doing: "list the images of its running VMs", signal },
      (host) =>
        new Map(
          [...host.copies]
            .filter(([id]) => only?.has(id) !== false)
            // Like libvirt's adapter, leaves out a copy that may be arriving.
            .filter(
              ([, { power, reason }]) => power !== "paused" || (reason !== "migration" && reason !== "starting-up"),
            )
            .map(([id, { disks }]) => [id, [...disks.values()].map(({ ref }) => ref.path)]),
        ),
    );
  }

  async openDisks(vms: readonly VmId[], signal: AbortSignal): Promise<ReadonlyMap<VmId, readonly VmDisk[]>> {
    return await this.#ask(
      { name: "facts", doing: "list the open disks of its VMs", signal },
      (host) => new Map(vms.filter((vm) => host.copies.has(vm)).map((vm) => [vm, describe(host, vm)?.disks ?? []])),
    );
  }

  async createVolume(volume: NewVolume, signal: AbortSignal): Promise<void> {
    const question = { name: "create-volume", doing: `create ${volume.path}`, signal } as const;
    await this.#act(question, (host, answer) => createVolume(host, volume, answer));
  }

  async removeVolume(path: string, signal: AbortSignal): Promise<void> {
    const question = { name: "remove-volume", doing: "remove a volume", signal } as const;
    await this.#ask(question, (host) => removeVolume(host, path));
  }

  async startDiskCopy(order: DiskCopyOrder, signal: AbortSignal): Promise<void> {
    const question = { name: "start-disk-copy", doing: "copy a disk", vm: order.vm, signal } as const;
    await this.#act(question, (host, answer) => startDiskCopy(host, order, answer));
  }

  async diskPlaces(vm: VmId, target: string, signal: AbortSignal): Promise<DiskPlaces | undefined> {
    const question = { name: "disk-places", doing: "report the images of a disk", vm, signal } as const;
    return await this.#ask(question, (host) => diskPlaces(host, vm, target));
  }

  async limitDiskCopy(vm: VmId, target: string, rateBps: number, signal: AbortSignal): Promise<void> {
    const question = { name: "limit-disk-copy", doing: "limit the copy of a disk", vm, signal } as const;
    await this.#act(question, (host, answer) => limitDiskCopy(host, vm, target, rateBps, answer));
  }

  async cancelDiskCopy(vm: VmId, target: string, signal: AbortSignal): Promise<void> {
    const question = { name: "cancel-disk-copy", doing: "cancel the copy of a disk", vm, signal } as const;
    await this.#act(question, (host, answer) => cancelDiskCopy(host, vm, target, answer));
  }

  async switchDisk(vm: VmId, target: string, signal: AbortSignal): Promise<void> {
    const question = { name: "switch-disk", doing: "switch a disk to its copy", vm, signal } as const;
    await this.#act(question, (host, answer) => switchDisk(host, vm, target, answer));
  }

  async storeLiveDisk(vm: VmId, target: string, signal: AbortSignal): Promise<void> {
    const question = { name: "store-disk", doing: "store the new image of a disk", vm, signal } as const;
    await this.#act(question, (host, answer) => storeLiveDisk(host, vm, target, answer));
  }

  async storeCopiedDisk(change: StoredDiskChange, signal: AbortSignal): Promise<void> {
    const question = { name: "store-disk", doing: "store the new image of a disk", vm: change.vm, signal } as const;
    await this.#act(question, (host, answer) => storeCopiedDisk(host, change, answer));
  }

  async suspend(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "suspend", doing: "pause the VM", vm, signal } as const;
    await this.#act(question, (host, answer) => suspendVm(host, vm, answer));
  }

  async progress(vm: VmId, signal: AbortSignal): Promise<TransferProgress | undefined> {
    try {
      const question = { name: "progress", doing: "report the progress of the move", vm, signal } as const;
      return await this.#answered<TransferProgress | undefined>(question, (host, answer) => {
        const copy = host.copies.get(vm);
        const migration = migrationOf(copy);
        if (migration?.isMonitorHung === true) return;
        answer.done(copy?.job === "migration-out" ? migration?.progress() : undefined);
      });
    } catch {
      return undefined;
    }
  }

  async tune(vm: VmId, bounds: TransferBounds, signal: AbortSignal): Promise<void> {
    await this.#act({ name: "tune", doing: "change the bounds of the move", vm, signal }, (host, answer) => {
      const copy = host.copies.get(vm);
      const migration = migrationOf(copy);
      if (copy === undefined) answer.refuse(noDomain(vm), noDomainCode);
      else if (copy.job !== "migration-out" || migration === undefined)
        answer.refuse("Requested operation is not valid: domain is not being migrated", operationInvalid);
      else {
        migration.tune(bounds);
        answer.done(undefined);
      }
    });
  }

  async measureDirtyRate(vm: VmId, overMs: number, signal: AbortSignal): Promise<DirtySample | undefined> {
    const question = { name: "measure-dirt", doing: "measure how fast the guest dirties memory", vm, signal } as const;
    const duration = { thinkMs: pace.questionMs + overMs, deadlineMs: pace.questionDeadlineMs + overMs };
    return await this.#ask({ ...question, ...duration }, (host) => {
      const copy = host.copies.get(vm);
      return copy === undefined ? undefined : { overMs, bytes: Math.round(dirtiedBytes(copy, overMs)) };
    });
  }

  async lastTransfer(vm: VmId, signal: AbortSignal): Promise<TransferFigures | undefined> {
    const question = { name: "last-transfer", doing: "report the result of the move", vm, signal } as const;
    return await this.#ask(question, (host) => (host.copies.has(vm) ? host.lastTransfers.get(vm) : undefined));
  }

  async watch(listener: (event: HypervisorEvent) => void, signal: AbortSignal): Promise<() => void> {
    let stop: () => void = () => undefined;
    await this.#answered<true>(
      { name: "watch", doing: "receive its events", signal },
      (_host, answer, connection: Connection) => {
        stop = connection.listen(listener);
        answer.done(true);
      },
    );
    return () => {
      stop();
    };
  }

  async announce(vm: VmId, signal: AbortSignal, rounds?: "once"): Promise<void> {
    await this.#act({ name: "announce", doing: "announce the VM", vm, signal }, (host, answer) => {
      const copy = host.copies.get(vm);
      if (copy === undefined) answer.refuse(noDomain(vm), noDomainCode);
      else {
        host.announceAgain(copy, rounds);
        answer.done(undefined);
      }
    });
  }

  async pausePostCopy(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "pause-post-copy", doing: "pause its post-copy", vm, signal } as const;
    await this.#act(question, (host, answer) => {
      const migration = migrationOf(host.copies.get(vm));
      if (migration?.stage === "post-copy") {
        migration.breakPostCopy();
        answer.done(undefined);
      } else
        answer.refuse(
          "Requested operation is not valid: current job is not outgoing migration in post-copy mode",
          operationInvalid,
        );
    });
  }

  async abort(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#act({ name: "abort", doing: "abort the move", vm, signal }, (host, answer) => {
      const copy = host.copies.get(vm);
      const migration = migrationOf(copy);
      if (copy === undefined) answer.refuse(noDomain(vm), noDomainCode);
      else if (copy.job !== "migration-out" || migration === undefined)
        answer.refuse("Requested operation is not valid: no job is active on the domain", operationInvalid);
      else if (migration.stage === "post-copy")
        answer.refuse("Requested operation is not valid: cannot abort migration in post-copy mode", operationInvalid);
      else {
        migration.abort();
        answer.done(undefined);
      }
    });
  }

  async resume(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#act({ name: "resume", doing: "resume the VM", vm, signal }, (host, answer) => {
      const copy = host.copies.get(vm);
      if (copy === undefined) answer.refuse(noDomain(vm), noDomainCode);
      else if (copy.job !== "none")
        answer.refuse("Timed out during operation: cannot acquire state change lock", operationTimeout);
      else {
        if (copy.power === "paused") host.run(copy, "unpaused");
        answer.done(undefined);
      }
    });
  }

  async destroy(vm: VmId, signal: AbortSignal): Promise<void> {
    const question = { name: "destroy", doing: "end its copy of the VM", vm, signal, thinkMs: pace.destroyMs } as const;
    await this.#act(question, (host, answer) => {
      const copy = host.copies.get(vm);
      // A stopped VM cannot be ended, and an absent VM is already in the wanted state.
      if (copy === undefined && host.definitions.has(vm))
        answer.refuse("Requested operation is not valid: domain is not running", operationInvalid);
      else if (copy === undefined) answer.done(undefined);
      else {
        host.kill(copy, "destroyed by the controller", { reason: "destroyed" });
        host.whenIdle(copy, () => answer.done(undefined));
      }
    });
  }

  async close(): Promise<void> {
    this.#line.close();
  }

  async #ask<T>(question: Question, answerOf: (host: Host) => T): Promise<T> {
    return await this.#answered<T>(question, (host, answer) => {
      answer.done(answerOf(host));
    });
  }

  async #act(question: Question, act: (host: Host, answer: Answer<undefined>) => void): Promise<void> {
    await this.#answered<undefined>(question, act);
  }

  async #answered<T>(
    { name, doing, signal, vm, deadlineMs = pace.questionDeadlineMs, thinkMs = pace.questionMs }: Question,
    serve: (host: Host, answer: Answer<T>, connection: Connection) => void,
  ): Promise<T> {
    const ask = { name, doing, signal, vm, deadlineMs, thinkMs };
    const slow = this.#line.slowVm(vm);
    if (slow === undefined) return await this.#line.call<T>(ask, serve);
    const limitMs = powerCalls.has(name) ? powerTimeoutMs(slow.memoryMiB) : deadlineMs;
    return await this.#line.callSlowly<T>({ ...ask, deadlineMs: limitMs }, (host, answer, connection) => {
      const copy = host.copies.get(slow.id);
      if (copy?.waiters === undefined || needNoJob.has(name)) return serve(host, answer, connection);
      const work = (): void => {
        cancel();
        host.whenServing(() => serve(host, answer, connection));
      };
      const cancel = host.shared.timers.after(pace.jobWaitMs, () => {
        copy.waiters?.delete(work);
        answer.refuse("Timed out during operation: cannot acquire state change lock", operationTimeout);
      });
      host.whenIdle(copy, work);
    });
  }
}

const powerCalls: ReadonlySet<CallName> = new Set(["start-vm", "power-off-vm", "destroy"]);
/** Calls that the libvirt adapter completes while a VM starts or exits. */
const needNoJob: ReadonlySet<CallName> = new Set(["domainState", "describe", "compare-cpu", "power-off-vm", "destroy"]);

/** VIR_ERR_OPERATION_TIMEOUT (libvirt, virterror.h). */
const operationTimeout = 68;
