/** Migrates the test VM of the drill to each host, and cancels one of these migrations. */
import { openPortsFix } from "@trunkline/migration";
import { TrunklineError, commandLine, messageOf } from "@trunkline/model";
import type { CheckResult, DrillHost, ErrorCode, HostName, MoveOptions, MoveReport } from "@trunkline/model";
import type { DrillGuests, DrillVm, World } from "@trunkline/ports";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import type { MovePlane } from "../plane/control-plane.ts";
import { withResult } from "./judge-hosts.ts";

const limits = {
  /** Time limit to place, start or verify the guest. */
  stepMs: 120_000,
  /** Time limit of a migration with its wait in the queue. The guest ends itself after 15 minutes. */
  moveMs: 600_000,
  pollMs: 100,
  /** The copy that is cancelled is slowed down to take this long. */
  slowCopyS: 20,
} as const;

export interface TourOptions {
  readonly world: Pick<World, "clock" | "hypervisor">;
  readonly guests: DrillGuests;
  readonly moves: Pick<MovePlane, "request" | "find" | "cancel">;
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly vm: DrillVm;
  readonly task: { readonly id: string; readonly actor: string };
  readonly say: (step: string) => void;
  readonly change: (host: HostName, change: (row: DrillHost) => DrillHost) => void;
  readonly signal: AbortSignal;
}

export class Tour {
  readonly #options: TourOptions;
  #isCancelProven = false;

  constructor(options: TourOptions) {
    this.#options = options;
  }

  /** A host that fails is passed over. Leaves nothing behind, also when the signal aborts. */
  async run(hosts: readonly HostName[]): Promise<void> {
    const { guests, vm, world, signal, say, refreshHosts } = this.#options;
    const placed = await Promise.all(
      hosts.map(async (host) => await this.#attempt(host, async (own) => await guests.place(host, vm, own))),
    );
    const ready = hosts.filter((_, at) => placed[at] !== undefined);
    try {
      const first = await this.#start(ready);
      let place = first;
      for (const target of first === undefined ? [] : [...ready.slice(ready.indexOf(first) + 1), first])
        if (place !== undefined && place !== target && !signal.aborted) place = await this.#hop(place, target);
    } finally {
      say("removing the VM");
      const deadline = world.clock.deadline(limits.stepMs);
      await Promise.allSettled(ready.map(async (host) => await world.hypervisor(host).destroy(vm.id, deadline)));
      await Promise.all(placed.map(async (remove) => await remove?.()));
      await refreshHosts(ready);
    }
  }

  /** @returns the first host on which the guest runs and answers. */
  async #start(hosts: readonly HostName[]): Promise<HostName | undefined> {
    const { guests, vm, say, refreshHosts } = this.#options;
    for (const host of hosts) {
      say(`starting the VM on ${host}`);
      const isStarted = await this.#attempt(host, async (own) => (await guests.start(host, vm, own), true));
      if (isStarted === undefined) continue;
      const [isIntact] = await Promise.all([this.#verify(host), refreshHosts([host])]);
      return isIntact ? host : undefined;
    }
    return undefined;
  }

  /** @returns where the guest runs afterwards. undefined: it is lost or damaged. */
  async #hop(source: HostName, target: HostName): Promise<HostName | undefined> {
    const { say, change, vm } = this.#options;
    const isToCancel = !this.#isCancelProven;
    say(`migrating the VM from ${source} to ${target}${isToCancel ? ", and cancelling it" : ""}`);
    change(target, (row) => ({ ...row, from: source }));
    const slowly = { maxRateBps: Math.round((vm.memoryMiB * 2 ** 23) / limits.slowCopyS) };
    const report = await this.#attempt(
      target,
      async (own) => await this.#migrate(target, isToCancel ? slowly : {}, own),
      limits.moveMs,
    );
    if (report === undefined || this.#options.signal.aborted) return source;
    const { outcome, runsOn, measured } = report;
    if (outcome === "cancelled" && isToCancel) {
      if (!(await this.#verify(source))) return undefined;
      this.#isCancelProven = true;
      change(target, (row) => withResult(row, "cancel", []));
      return await this.#hop(source, target);
    }
    if (outcome !== "completed") {
      change(target, (row) => withResult(row, undefined, failuresOf(report)));
      return runsOn ?? undefined;
    }
    if (!(await this.#verify(target))) return undefined;
    const { bytesSent, totalMs, copy, downtimeMs: pauseMs } = measured ?? {};
    const [bytes, ms] = copy === undefined ? [bytesSent, totalMs] : [copy.firstRoundBytes, copy.firstRoundMs];
    const rateBps = bytes === undefined || ms === undefined ? undefined : Math.round((bytes * 8_000) / Math.max(1, ms));
    change(target, (row) => ({ ...withResult(row, "migration", []), rateBps, pauseMs }));
    return target;
  }

  /** Cancels a migration with a rate limit as soon as it sends memory, and any other one when the signal aborts. */
  async #migrate(target: HostName, options: Pick<MoveOptions, "maxRateBps">, signal: AbortSignal): Promise<MoveReport> {
    const { moves, vm, task, world } = this.#options;
    // Random memory does not compress, and only a plain copy shows the rate of the link.
    const spec = { ...defaultMoveOptions, ...options, vm: vm.id, target, transport: "plain", parent: task.id } as const;
    // The emulated guest writes nothing that could be lost.
    const accept = vm.accelerator === "qemu" ? ["tcg-dirty-bitmap"] : undefined;
    const { id } = (await moves.request({ ...spec, accept }, task.actor, signal)).request;
    const latest = world.clock.deadline(limits.moveMs + limits.stepMs);
    for (let isCancelled = false; ; await world.clock.sleep(limits.pollMs, latest)) {
      const { report, progress } = await moves.find(id);
      if (report !== null) return report;
      const isDue = signal.aborted || (options.maxRateBps !== undefined && (progress?.memorySentBytes ?? 0) > 0);
      if (isDue && !isCancelled) await moves.cancel(id, task.actor).catch(() => undefined);
      isCancelled ||= isDue;
    }
  }

  async #verify(host: HostName): Promise<boolean> {
    const { guests, vm, say } = this.#options;
    say(`verifying the memory of the VM on ${host}`);
    const verify = async (signal: AbortSignal): Promise<true> => {
      if (await guests.isIntact(host, vm, signal)) return true;
      throw new TrunklineError("drill.damaged", `the memory of the drill's VM is damaged on ${host}`);
    };
    return (await this.#attempt(host, verify)) === true;
  }

  /** Records an error as a failure of the host, unless the drill is cancelled. */
  async #attempt<Result>(
    host: HostName,
    work: (signal: AbortSignal) => Promise<Result>,
    ms: number = limits.stepMs,
  ): Promise<Result | undefined> {
    const { world, signal, change } = this.#options;
    try {
      signal.throwIfAborted();
      return await work(AbortSignal.any([signal, world.clock.deadline(ms)]));
    } catch (error) {
      const { code: rule = "host.failed", hint: fix } = error instanceof TrunklineError ? error : {};
      const failure: CheckResult = { rule, severity: "block", subject: host, message: messageOf(error), fix };
      if (!signal.aborted) change(host, (row) => withResult(row, undefined, [failure]));
      return undefined;
    }
  }
}

function failuresOf({ checks, failure, outcome, source, target, moveId }: MoveReport): readonly CheckResult[] {
  const blocks = checks.filter(({ severity }) => severity === "block");
  if (blocks.length > 0) return blocks;
  const rule = (failure?.code ?? "host.failed") as ErrorCode;
  const message = `the migration from ${source} has ended as ${outcome}${failure === null ? "" : `: ${failure.message}`}`;
  // The checks cannot tell a rejected connection from an unused port, so only the failed migration shows the firewall.
  const [, address] = /unable to connect to server at '(.+):\d+'/.exec(message) ?? [];
  const fix =
    address === undefined
      ? `see the details with: ${commandLine`trunkline migration show ${moveId}`}`
      : openPortsFix(target, address, undefined);
  return [{ rule, severity: "block", subject: target, message, fix }];
}
