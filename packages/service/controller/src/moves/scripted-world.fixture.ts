/**
 * Two hosts in memory that handle one VM like libvirt, for tests of the controller. `calls` contains every call with the
 * phase that the journal contained at this moment.
 */
import type { MoveState, MoveEvent } from "@trunkline/migration";
import { TrunklineError, hostName, moveId, vmId } from "@trunkline/model";
import type { CarriedDescriptions, DomainState, HostName, MoveRequest, VmCheckpoint } from "@trunkline/model";
import type { Hypervisor, Journal, ReadSnapshot, StoredDefinition, Transfer, World } from "@trunkline/ports";
import { shellPorts } from "../../../adapters/src/host/shell-ports.ts";

export interface Script {
  /** Calls that fail, with the message of their error. */
  readonly failing?: Readonly<Record<string, string>>;
  /** Finish succeeds, but its answer is lost. */
  readonly losesFinishAnswer?: boolean;
  /** The phase, with its step if it has one, whose record cannot be stored. */
  readonly diskFullAt?: string;
  /** The copy ends only when it is cancelled: the guest dirties all memory again, or the target accepts no data. */
  readonly copy?: "endless" | "stalled";
  /** Checkpoints and definitions of the VM on both hosts. */
  readonly checkpoints?: Readonly<Record<"source" | "target", readonly VmCheckpoint[]>>;
  readonly snapshots?: readonly ReadSnapshot[];
  readonly stored?: Readonly<Record<"source" | "target", StoredDefinition>>;
  /** Called before each of the transfer's calls. */
  readonly before?: (call: string) => void;
}

export interface ScriptedWorld {
  readonly world: World;
  readonly journal: Journal;
  readonly request: MoveRequest;
  /** `call@phase/step`, in order. */
  readonly calls: readonly string[];
  readonly states: readonly MoveState[];
  /** Descriptions in the journal that no host has. */
  readonly carried: ReadonlyMap<string, CarriedDescriptions>;
  copies(): { source: DomainState; target: DomainState };
}

export function scriptedWorld(script: Script = {}): ScriptedWorld {
  const calls: string[] = [];
  const states: MoveState[] = [];
  const carried = new Map<string, CarriedDescriptions>();
  const snapshots = new Map([["h1", [...(script.snapshots ?? [])]]]);
  let recorded = "nothing";
  let source: DomainState = running("booted");
  let target: DomainState = { kind: "absent" };
  let round = 0;
  let abortCopy: () => void = () => undefined;
  const copyAborted = new Promise<void>((resolve) => {
    abortCopy = resolve;
  });

  const call = (name: string): void => {
    calls.push(`${name}@${recorded}`);
    script.before?.(name);
    failIf(name);
  };
  const failIf = (name: string): void => {
    const message = script.failing?.[name];
    if (message !== undefined) throw new TrunklineError("host.failed", message);
  };
  const transfer: Transfer = {
    begin: async () => {
      call("begin");
    },
    prepare: async () => {
      call("prepare");
      target = { kind: "present", power: "paused", reason: "migration", job: "migration-in" };
    },
    perform: async () => {
      call("perform");
      if (script.copy !== undefined) {
        await copyAborted;
        throw new TrunklineError("host.failed", "operation aborted");
      }
      source = { kind: "present", power: "paused", reason: "migration", job: "migration-out" };
    },
    startPostCopy: async () => {
      call("start-post-copy");
      source = { kind: "present", power: "paused", reason: "postcopy", job: "migration-out" };
    },
    permit: async () => undefined,
    finish: async () => {
      call("finish");
      target = running("migrated");
      if (script.losesFinishAnswer === true) throw new TrunklineError("host.unreachable", "the answer was lost");
    },
    confirm: async () => {
      call("confirm");
      source = { kind: "absent" };
    },
    performPeerToPeer: async () => {
      call("perform-peer-to-peer");
      source = { kind: "absent" };
      target = running("migrated");
    },
    encryption: () => ({ by: "none" }),
    unwind: async () => {
      calls.push(`unwind@${recorded}`);
      if (isRunning(target)) return;
      target = { kind: "absent" };
      source = running("migration-canceled");
    },
    dropTarget: async () => {
      call("drop-target");
      target = { kind: "absent" };
    },
    resumeSource: async () => {
      call("resume-source");
      source = running("unpaused");
    },
    releaseSource: async () => {
      call("release-source");
      source = { kind: "absent" };
    },
    close: async () => undefined,
  };
  const hypervisor = (host: HostName): Hypervisor => ({
    host,
    uri: `qemu+unix:///system?socket=/${host}`,
    domainState: async () => (host === request.source ? source : target),
    progress: async () => {
      if (script.copy === undefined) return undefined;
      round += 1;
      return {
        elapsedMs: round * 10_000,
        memoryTotalBytes: 1_000,
        memoryRemainingBytes: 1_000,
        memorySentBytes: script.copy === "stalled" ? 1_000 : round * 1_000,
        rateBps: 800,
        round,
        dirtyRateBps: 800,
      };
    },
    tune: async () => undefined,
    measureDirtyRate: async () => undefined,
    storedDefinition: async () => script.stored?.[host === request.source ? "source" : "target"],
    setAutostart: async () => {
      call(`autostart on ${host}`);
    },
    checkpoints: async () => script.checkpoints?.[host === request.source ? "source" : "target"] ?? [],
    restoreCheckpoint: async (_vm, { name }) => {
      call(`checkpoint ${name} on ${host}`);
    },
    snapshots: async () => {
      failIf("list snapshots");
      return snapshots.get(host) ?? [];
    },
    forgetSnapshots: async (_vm, names) => {
      call(`forget ${names.join(", ")} on ${host}`);
      snapshots.delete(host);
    },
    restoreSnapshot: async (_vm, snapshot) => {
      call(`snapshot ${snapshot.name} on ${host}`);
      snapshots.set(host, [...(snapshots.get(host) ?? []), snapshot]);
    },
    define: async () => undefined,
    undefine: async () => undefined,
    diskSizes: async () => undefined,
    roomFor: async () => undefined,
    inFolder: failUnused,
    imagesInUse: async () => [],
    activeImages: async () => new Map(),
    openDisks: async () => new Map(),
    createVolume: async ({ path }) => {
      call(`make ${path}`);
    },
    removeVolume: async (path) => {
      call(`remove ${path}`);
    },
    lastTransfer: async () => undefined,
    watch: async () => () => undefined,
    announce: async () => undefined,
    pausePostCopy: async () => {
      call("pause-post-copy");
    },
    abort: async () => {
      call("abort");
      abortCopy();
    },
    resume: async (_vm, signal) => {
      await transfer.resumeSource(signal);
    },
    destroy: async (_vm, signal) => {
      await transfer.releaseSource(signal);
    },
    close: async () => undefined,
    ...unusedCalls,
  });
  return {
    calls,
    states,
    carried,
    request,
    copies: () => ({ source, target }),
    world: {
      declared: new Set(),
      inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
      clock: {
        nowMs: () => 0,
        timestamp: () => "2026-01-01T00:00:00Z",
        sleep: async () => undefined,
        deadline: () => new AbortController().signal,
      },
      random: { uuid: () => "00000000-0000-4000-8000-000000000000", next: () => 0 },
      identify: async () => ({ hostname: "h1", hostUuid: "11111111-2222-4333-8444-555555555555" }),
      attach: async () => undefined,
      detach: async () => undefined,
      hypervisor,
      openTransfer: async () => transfer,
      moveDefinition: failUnused,
      openHandover: () => "no switches",
      clearHandover: async () => undefined,
      addQueues: async () => ({ ports: [], problems: [] }),
      removeQueues: async () => undefined,
      virtualSwitches: () => [],
      probes: () => [],
      vantagePoints: () => [],
      ...shellPorts(() => undefined),
      software: () => {
        throw new Error("a migration updates no host");
      },
      power: () => [],
      fabricDocument: async () => undefined,
      neighbours: async () => [],
      close: async () => undefined,
    },
    journal: {
      ...emptyJournal,
      carried: async () => [...carried.values()],
      putCarried: async (one) => void carried.set(one.move, one),
      removeCarried: async (id) => void carried.delete(id),
      append: async (_id: string, _event: MoveEvent, state: MoveState) => {
        const name = "step" in state ? `${state.phase}/${state.step}` : state.phase;
        if (name === script.diskFullAt) throw new TrunklineError("store.failed", "no space left on device");
        recorded = name;
        states.push(state);
      },
    },
  };
}

export const isRunning = (domainState: DomainState): boolean =>
  domainState.kind === "present" && domainState.power === "running";

const running = (reason: "booted" | "migrated" | "unpaused" | "migration-canceled"): DomainState => ({
  kind: "present",
  power: "running",
  reason,
  job: "none",
});

const request: MoveRequest = {
  id: moveId("m1"),
  vm: vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef"),
  vmName: "vm1",
  source: hostName("h1"),
  target: hostName("h2"),
  sourceUri: "qemu+unix:///system?socket=/h1",
  targetUri: "qemu+unix:///system?socket=/h2",
  driver: "client",
  memoryMiB: 256,
  isPersistent: false,
  handover: false,
  asked: { by: "test", origin: "operator", priority: 0, outlivesProcess: false },
};

const failUnused = async (): Promise<never> => await Promise.reject(new Error("a migration does not use this call"));
const unusedCalls = {
  survey: failUnused,
  listVms: failUnused,
  describeVm: async () => undefined,
  facts: failUnused,
  offers: failUnused,
  compareCpu: failUnused,
  networks: failUnused,
  equipment: failUnused,
  guestAddresses: async () => [],
  start: failUnused,
  shutDown: failUnused,
  reboot: failUnused,
  powerOff: failUnused,
  openConsole: failUnused,
};

const emptyJournal = {
  readOnly: false,
  addMove: async () => undefined,
  amend: async () => undefined,
  pageMoves: async () => [],
  summaries: async () => [],
  addEffect: async () => undefined,
  addReport: async () => undefined,
  listMoves: async () => [],
  findMove: async () => undefined,
  transitions: async () => [],
  unfinished: async () => [],
  unreported: async () => [],
  close: async () => undefined,
};
