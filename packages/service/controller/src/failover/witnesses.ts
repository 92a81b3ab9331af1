/**
 * Lets other hosts check whether a host with a silent libvirt is alive, and tests these witnesses while the host is
 * healthy. A witness that got no answer then is blind: its silence is no reason to cut the power.
 *
 * Invariants:
 * - The answered pings are stored, because the controller may start after the host has failed.
 * - A test replaces all earlier results. A test with a miss counts only if libvirt on the host answers afterwards,
 *   because the host may just have failed.
 */
import type { HostName, Snapshot } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import { HostRounds } from "../concurrency/host-rounds.ts";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import { networkOfHost, rememberNetwork } from "../discovery/known-networks.ts";
import { blindWitnessesOf, judgePings, migrationAddressOf, pingFromPeers } from "../hosts/ping-from-peers.ts";
import type { PeerPings, SignsOfLife } from "../hosts/ping-from-peers.ts";
import { vmsWithMemory } from "../state/vms-with-memory.ts";
import type { FailoverOptions } from "./failover-options.ts";
import { failoverLimits } from "./limits.ts";

const limits = {
  witnesses: 3,
  /** Interval between tests of a host. The witnesses take turns, so 50 hosts cause five pings a second. */
  testMs: 10_000,
} as const;

type WitnessesOptions = Pick<FailoverOptions, "world" | "intents" | "snapshot">;

export interface WitnessResult extends SignsOfLife {
  readonly blindWitnesses: string | null;
}

interface Test {
  readonly witnesses: readonly HostName[];
  readonly pings: PeerPings;
  /** Number of later pings of single witnesses that had the same result. */
  repeats: number;
}

export class Witnesses {
  readonly #options: WitnessesOptions;
  readonly #rounds: HostRounds;
  readonly #tests = new Map<HostName, Test>();
  readonly #running = new Map<HostName, Promise<void>>();

  constructor(options: WitnessesOptions) {
    this.#options = options;
    this.#rounds = new HostRounds({
      clock: options.world.clock,
      everyMs: limits.testMs,
      atOnce: failoverLimits.powerAsksAtOnce,
      ask: async ({ name }, signal) => {
        if (!this.#running.has(name)) await this.test(name, signal);
      },
    });
  }

  load(): void {
    const { world, intents } = this.#options;
    for (const { host, network } of intents.addresses.all()) rememberNetwork(world, host, network);
  }

  observe(signal: AbortSignal): void {
    this.#rounds.observe(this.#options.snapshot(), signal);
  }

  /** Drops all results. Without further tests, they would become outdated unnoticed. */
  async forget(): Promise<void> {
    const { witnesses } = this.#options.intents;
    this.#tests.clear();
    for (const { host } of witnesses.all()) await witnesses.remove(host);
  }

  /** Returns undefined if this process has not tested the host at its present address. */
  resultOf(host: HostName): WitnessResult | undefined {
    const pings = this.#lastTest(host)?.pings;
    return pings && { ...judgePings(pings, []), blindWitnesses: blindWitnessesOf(pings) };
  }

  async signsOfLife(host: HostName, signal: AbortSignal): Promise<SignsOfLife> {
    const { world, intents, snapshot } = this.#options;
    const answered = intents.witnesses.get(host)?.answered ?? [];
    const proven = answered.map(({ from }) => from);
    const [responds, pings] = await Promise.all([
      world.system(host)?.responds(this.#withLogin(signal)),
      pingFromPeers(world, host, witnessesOf(host, snapshot(), proven), signal),
    ]);
    signal.throwIfAborted();
    const life = judgePings(pings, answered);
    return { ...life, signs: [...(responds === true ? ["the host runs commands"] : []), ...life.signs] };
  }

  /** Tests a healthy host, or waits for the test that is under way. */
  async test(host: HostName, signal: AbortSignal): Promise<void> {
    const running =
      this.#running.get(host) ??
      withOwnSignal(signal, async (own) => await this.#test(host, own)).finally(() => this.#running.delete(host));
    this.#running.set(host, running);
    await running;
  }

  async #test(host: HostName, signal: AbortSignal): Promise<void> {
    const { world, intents, snapshot } = this.#options;
    await this.#learnNetwork(host, signal);
    const witnesses = witnessesOf(host, snapshot());
    if (await this.#isUnchanged(host, witnesses, signal)) return;
    const pings = await pingFromPeers(world, host, witnesses, this.#withLogin(signal));
    const answered = pings.results.flatMap(({ from, address, isSeen }) => (isSeen === true ? [{ from, address }] : []));
    const before = intents.witnesses.get(host)?.answered ?? [];
    const hasMiss = answered.length < Math.max(pings.results.length, before.length);
    if (hasMiss && (await vmsWithMemory(world, host, signal)) === null) return;
    if (!isSame(answered, before)) await intents.witnesses.put({ host, answered });
    this.#tests.set(host, { witnesses, pings, repeats: 0 });
  }

  /** Repeats the pings of one witness. A changed address of the host affects all witnesses. */
  async #isUnchanged(host: HostName, witnesses: readonly HostName[], signal: AbortSignal): Promise<boolean> {
    const last = this.#lastTest(host);
    const next = last?.witnesses[last.repeats % witnesses.length];
    if (last === undefined || next === undefined || !isSame(last.witnesses, witnesses)) return false;
    last.repeats += 1;
    const { results, network } = await pingFromPeers(this.#options.world, host, [next], this.#withLogin(signal));
    const before = last.pings.results.filter(({ from }) => from === next);
    return isSame(results, before) && (last.pings.address !== undefined || network === last.pings.network);
  }

  #lastTest(host: HostName): Test | undefined {
    const test = this.#tests.get(host);
    return test?.pings.address === migrationAddressOf(this.#options.world, host) ? test : undefined;
  }

  /** Reads the addresses at which other hosts ping a host that has no migration address in the inventory. */
  async #learnNetwork(host: HostName, signal: AbortSignal): Promise<void> {
    const { world, intents } = this.#options;
    if (migrationAddressOf(world, host) !== undefined) return;
    const read = await networkOfHost(world, host, this.#withLogin(signal));
    if (!read.known) return;
    // The ports of VMs change all the time, and have no addresses.
    const devices = read.value.devices.filter(({ kind }) => kind !== "tun");
    const network = { ...read.value, devices, bridges: read.value.bridges.map((bridge) => ({ ...bridge, ports: [] })) };
    if (!isSame(network, intents.addresses.get(host)?.network)) await intents.addresses.put({ host, network });
  }

  /** The timeout of a command excludes the login, which can take minutes on the connection to a host without power. */
  #withLogin(signal: AbortSignal): AbortSignal {
    return AbortSignal.any([signal, this.#options.world.clock.deadline(sharedLimits.shellMs)]);
  }
}

/**
 * Chooses hosts that answer, at equal distances in the list of hosts. So each host is a witness of few others, and the
 * witnesses of a host are rarely all in its rack.
 */
function witnessesOf(host: HostName, { hosts }: Snapshot, preferred: readonly HostName[] = []): readonly HostName[] {
  const at = hosts.findIndex(({ name }) => name === host);
  const others = [...hosts.slice(at + 1), ...hosts.slice(0, Math.max(at, 0))];
  const up = others.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : []));
  const count = Math.min(limits.witnesses, up.length);
  const spread = Array.from({ length: count }, (_, index) => up[Math.floor((index * up.length) / count)] ?? []).flat();
  return [...new Set([...preferred.filter((name) => up.includes(name)), ...spread])].slice(0, count);
}

const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);
