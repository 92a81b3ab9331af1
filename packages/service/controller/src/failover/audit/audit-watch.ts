/**
 * Keeps the result of the audit current. Hosts are surveyed at different times, so a migration can look like two copies.
 * Such a finding therefore counts only if the hosts report it again. A copy that a migration has paused counts only if
 * libvirt reports no job for it.
 */
import { messageOf, noFindings } from "@trunkline/model";
import type { DoubledVm, DownVm, HostName, Snapshot, VmAudit } from "@trunkline/model";
import { repeat, sharedLimits } from "@trunkline/ports";
import { withOwnSignal } from "../../concurrency/own-signal.ts";
import { Signal } from "../../concurrency/signal.ts";
import type { FailoverOptions } from "../failover-options.ts";
import type { LastSeenTracker } from "../last-seen-tracker.ts";
import { isLeftByMove } from "../stops.ts";
import { auditVms } from "./audit-vms.ts";
import { keyOfShared } from "./disk-writers.ts";
import type { Copy, OpenDisks } from "./open-disks.ts";

const limits = {
  auditPollMs: 1_000,
} as const;

export interface AuditWatchOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  readonly disks: OpenDisks;
  readonly isOff: (host: HostName) => boolean;
}

export class AuditWatch {
  /** Emitted when a VM gets a finding that needs a person at once. */
  readonly worsened = new Signal<void>();
  readonly #options: AuditWatchOptions;
  #last: { readonly state: string; readonly audit: VmAudit } | undefined;
  /** Findings about copies and disks that the hosts have reported twice. */
  readonly #confirmed = new Set<string>();
  #urgent: ReadonlySet<string> = new Set();

  constructor(options: AuditWatchOptions) {
    this.#options = options;
  }

  current(): VmAudit {
    const { doubled, sharedDisks, down, ...others } = this.#last === undefined ? noFindings : this.#audit();
    return {
      doubled: doubled.filter((one) => this.#confirmed.has(keyOfDoubled(one))),
      sharedDisks: sharedDisks.filter((one) => this.#confirmed.has(keyOfShared(one))),
      down: down.filter((one) => one.cause !== "migration" || this.#confirmed.has(keyOfLeft(one))),
      ...others,
    };
  }

  /** Audits the cluster once, for a process that does not watch it. */
  async check(signal: AbortSignal): Promise<VmAudit> {
    const { disks, snapshot } = this.#options;
    this.#audit();
    await disks.read(snapshot().hosts, signal);
    await this.#confirm(signal);
    return this.current();
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { world, log, disks, snapshot } = this.#options;
    const onError = (error: unknown): void => log.warn(`could not audit the VMs: ${messageOf(error)}`);
    let isConfirming = false;
    const confirm = async (): Promise<void> => {
      isConfirming = true;
      await this.#confirm(signal).catch(onError);
      isConfirming = false;
    };
    // Questions run in the background, so that a slow host delays no finding about the others.
    const poll = (): void => {
      this.#note(this.#audit());
      if (disks.isDue())
        withOwnSignal(signal, async (own) => await disks.read(snapshot().hosts, own)).catch(() => undefined);
      if (!isConfirming) void confirm();
    };
    await repeat(poll, { clock: world.clock, signal, pauseMs: limits.auditPollMs, onError });
  }

  #note(audit: VmAudit): void {
    const suspects = copiesOf(audit);
    for (const key of this.#confirmed) if (!suspects.has(key)) this.#confirmed.delete(key);
    const before = this.#urgent;
    this.#urgent = urgentIn(this.current());
    if ([...this.#urgent].some((key) => !before.has(key))) this.worsened.emit();
  }

  async #confirm(signal: AbortSignal): Promise<void> {
    const { disks, snapshot, refreshHosts } = this.#options;
    const suspects = [...copiesOf(this.#audit())].filter(([key]) => !this.#confirmed.has(key));
    if (suspects.length === 0) return;
    const copies = suspects.flatMap(([, some]) => some);
    const hosts = new Set<HostName>(copies.map(({ host }) => host));
    for (const { id, host } of copies) disks.outdate(host, id);
    const asked = snapshot().hosts.filter(({ name }) => hosts.has(name));
    await Promise.all([refreshHosts([...hosts]), withOwnSignal(signal, async (own) => await disks.read(asked, own))]);
    const again = this.#audit();
    const left = again.down.filter((one) => one.cause === "migration" && !this.#confirmed.has(keyOfLeft(one)));
    const migrating = await Promise.all(left.map(async (one) => ((await this.#hasNoJob(one)) ? [] : [keyOfLeft(one)])));
    const lasting = copiesOf(again);
    for (const [key] of suspects) if (lasting.has(key) && !migrating.flat().includes(key)) this.#confirmed.add(key);
  }

  /** Another program may be migrating the VM from or to a host outside the inventory. */
  async #hasNoJob({ vm, host }: DownVm): Promise<boolean> {
    const { world } = this.#options;
    const state = await world.hypervisor(host).domainState(vm, world.clock.deadline(sharedLimits.hostAnswerMs));
    return state.kind === "present" && state.job === "none" && isLeftByMove(state);
  }

  /** Returns the previous result if nothing has changed, because most surveys change only the load. */
  #audit(): VmAudit {
    const { seen, disks, intents, moves, isOff, isOffByOrder } = this.#options;
    const snapshot = this.#options.snapshot();
    const [restarts, admitted] = [intents.restarts.all(), moves.unfinished.admitted()];
    disks.follow(snapshot.vms);
    const state = JSON.stringify([
      [seen.version, disks.version],
      reachesOf(snapshot, isOffByOrder),
      snapshot.hosts.map(({ name }) => isOff(name)),
      restarts.map(({ vm, phase }) => [vm, phase]),
      admitted.map(({ id }) => id),
    ]);
    if (this.#last?.state === state) return this.#last.audit;
    const disksOf = (copy: Copy): ReturnType<OpenDisks["of"]> => disks.of(copy);
    const audit = auditVms({
      snapshot,
      records: seen.all(),
      returning: seen.returning,
      restarts,
      moves: admitted,
      disksOf,
      isOff,
      isOffByOrder,
    });
    this.#last = { state, audit };
    return audit;
  }
}

const reachesOf = ({ hosts }: Snapshot, isOffByOrder: (host: HostName) => boolean): readonly string[] =>
  hosts.map(({ name, reach }) => `${name} ${reach.kind} ${reach.kind === "unreachable" && isOffByOrder(name)}`);

const keyOfDoubled = ({ vm }: DoubledVm): string => `twice ${vm}`;
const keyOfLeft = ({ vm }: DownVm): string => `left ${vm}`;

/** Returns the copies behind each finding that needs a confirmation. */
const copiesOf = ({ doubled, sharedDisks, down }: VmAudit): ReadonlyMap<string, readonly Copy[]> =>
  new Map<string, readonly Copy[]>([
    ...down.flatMap((one) =>
      one.cause === "migration" ? [[keyOfLeft(one), [{ id: one.vm, host: one.host }]] as const] : [],
    ),
    ...doubled.map((one) => [keyOfDoubled(one), one.hosts.map((host) => ({ id: one.vm, host }))] as const),
    ...sharedDisks.map((one) => {
      const copies = one.writers.map(({ vm, host }) => ({ id: vm, host }));
      return [keyOfShared(one), copies] as const;
    }),
  ]);

const urgentIn = ({ doubled, sharedDisks, down, damaged }: VmAudit): ReadonlySet<string> =>
  new Set([
    ...doubled.map(keyOfDoubled),
    ...sharedDisks.map((one) => `shared ${keyOfShared(one)}`),
    ...down.flatMap(({ vm, cause, since }) => (cause === "crash" ? [`crash ${vm} ${since}`] : [])),
    ...damaged.flatMap(({ id, endedCopy }) => (endedCopy === undefined ? [] : [`ended ${id} ${endedCopy.at}`])),
  ]);
