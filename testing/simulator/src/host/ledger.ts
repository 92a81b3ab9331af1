/**
 * Records the true state of every VM and detects violations. Hosts report each start, pause and end of a copy.
 *
 * Rules:
 * 1. No VM runs twice at the same time.
 * 2. A running copy is as new as the disk. A VM advances a counter on its disk while it runs, because memory that is
 *    older than the disk would damage the file systems.
 * 3. The newest copy of a VM is never ended, except by a fault or an operator.
 *
 * An outsider who starts a VM twice breaks no rule. The VM's disk then has no newest memory, so rule 2 is suspended until
 * the VM starts again without another copy.
 *
 * `DiskLedger` adds the rules for disks.
 */
import type { VmId } from "@trunkline/model";
import { limits } from "../limits.ts";

export type Violation = {
  readonly law:
    | "runs-twice"
    | "stale-memory"
    | "lost"
    | "wrong-disk"
    | "stale-disk"
    | "split-disk"
    | "two-writers"
    | "no-permit"
    | "removed-in-use";
  readonly vm: string;
  readonly atMs: number;
  readonly message: string;
  readonly history: readonly string[];
};

/** Age of a copy's memory: how long the guest has run in it. */
export interface Memory {
  counter: number;
  runningSinceMs: number | undefined;
  /** The start from which the guest descends. A migration keeps it. */
  start: Start;
}

export interface Start {
  /** Later starts have higher numbers. */
  readonly number: number;
  /** An outsider, not Trunkline, is responsible for the start. */
  isOutsiders: boolean;
}

export type Change = "runs" | "pauses" | "announced";

interface Account {
  readonly name: string;
  readonly copies: Map<Memory, string>;
  disk: number;
  /** Fault or operator that ended the VM, so that its end is no violation. */
  excuse: string | undefined;
  /** An outsider has started a second copy, or has resumed outdated memory. */
  isSpoiled: boolean;
  readonly history: string[];
}

/** True if these are two starts, and an outsider is responsible for the later one. */
const isDoubledByOutsider = (one: Start, other: Start): boolean =>
  one !== other && (one.number > other.number ? one : other).isOutsiders;

export class Ledger {
  readonly #nowMs: () => number;
  readonly #accounts = new Map<VmId, Account>();
  readonly #violations: Violation[] = [];
  readonly #listeners = new Set<(vm: VmId, change: Change) => void>();
  #starts = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  open(vm: VmId, name: string): void {
    this.#accounts.set(vm, { name, copies: new Map(), disk: 0, excuse: undefined, isSpoiled: false, history: [] });
  }

  onChange(listener: (vm: VmId, change: Change) => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  announced(vm: VmId): void {
    this.#notify(vm, "announced");
  }

  violate(law: Violation["law"], vm: VmId, message: string): void {
    this.#violate(law, this.#account(vm), message);
  }

  created(vm: VmId, host: string, kind: "booted" | "incoming"): Memory {
    const account = this.#account(vm);
    this.#settle(account);
    this.#starts += 1;
    const start = { number: this.#starts, isOutsiders: false };
    const memory: Memory = { counter: kind === "booted" ? account.disk : -1, runningSinceMs: undefined, start };
    if (account.copies.size === 0) account.isSpoiled = false;
    account.copies.set(memory, host);
    if (kind === "booted") account.excuse = undefined;
    this.#record(account, `${kind} on ${host}`);
    return memory;
  }

  /** Sets the age of the memory to that of the disk, which another copy may have changed during a slow start. */
  readsDisk(vm: VmId, memory: Memory): void {
    const account = this.#account(vm);
    this.#settle(account);
    memory.counter = account.disk;
  }

  runs(vm: VmId, memory: Memory): void {
    if (memory.runningSinceMs !== undefined) return;
    const account = this.#account(vm);
    this.#settle(account);
    const host = account.copies.get(memory) ?? "nowhere";
    memory.runningSinceMs = this.#nowMs();
    this.#record(account, `runs on ${host}`);
    if (memory.counter < account.disk && !account.isSpoiled)
      this.#violate("stale-memory", account, `${account.name} continues on ${host} with memory older than its disk`);
    const running = [...account.copies].filter(([copy]) => copy.runningSinceMs !== undefined);
    if (running.some(([copy]) => copy !== memory && !isDoubledByOutsider(copy.start, memory.start)))
      this.#violate(
        "runs-twice",
        account,
        `${account.name} runs on ${running.map(([, where]) => where).join(" and ")}`,
      );
    this.#notify(vm, "runs");
  }

  /** Makes an outsider responsible for a copy that has booted but does not run yet. */
  blameOutsider(vm: VmId, memory: Memory): void {
    const account = this.#account(vm);
    memory.start.isOutsiders = true;
    account.isSpoiled ||= account.copies.size > 1 || memory.counter < account.disk;
  }

  pauses(vm: VmId, memory: Memory): void {
    if (memory.runningSinceMs === undefined) return;
    const account = this.#account(vm);
    this.#settle(account);
    memory.runningSinceMs = undefined;
    this.#record(account, `pauses on ${account.copies.get(memory) ?? "nowhere"}`);
    this.#notify(vm, "pauses");
  }

  copied(vm: VmId, from: Memory, to: Memory): void {
    const account = this.#account(vm);
    this.#settle(account);
    to.counter = from.counter;
    to.start = from.start;
    this.#record(account, `memory complete on ${account.copies.get(to) ?? "nowhere"}`);
  }

  ended(vm: VmId, memory: Memory, how: string, excuse?: string): void {
    const account = this.#account(vm);
    this.pauses(vm, memory);
    this.#record(account, `${how} on ${account.copies.get(memory) ?? "nowhere"}`);
    account.copies.delete(memory);
    account.excuse ??= excuse;
    const isNewestLeft = [...account.copies.keys()].some(
      (copy) => copy.counter >= account.disk || (account.isSpoiled && copy.counter >= 0),
    );
    if (!isNewestLeft && account.excuse === undefined)
      this.#violate("lost", account, `the newest copy of ${account.name} was ended: ${how}`);
  }

  violations(): readonly Violation[] {
    return this.#violations;
  }

  historyOf(vm: VmId): readonly string[] {
    return this.#account(vm).history;
  }

  /** Advances the counters of running copies and of the disk by the time since the last call. */
  #settle(account: Account): void {
    const now = this.#nowMs();
    for (const copy of account.copies.keys()) {
      if (copy.runningSinceMs === undefined) continue;
      copy.counter += now - copy.runningSinceMs;
      copy.runningSinceMs = now;
      account.disk = Math.max(account.disk, copy.counter);
    }
  }

  #notify(vm: VmId, change: Change): void {
    for (const listener of this.#listeners) listener(vm, change);
  }

  #violate(law: Violation["law"], account: Account, message: string): void {
    if (this.#violations.length >= limits.violations) return;
    const atMs = this.#nowMs();
    this.#violations.push({ law, vm: account.name, atMs, message, history: [...account.history] });
  }

  #record(account: Account, what: string): void {
    account.history.push(`${this.#nowMs().toFixed(3)} ${what}`);
    if (account.history.length > limits.historyLines) account.history.shift();
  }

  #account(vm: VmId): Account {
    const account = this.#accounts.get(vm);
    if (account === undefined) throw new Error(`the ledger has no VM ${vm}`);
    return account;
  }
}
