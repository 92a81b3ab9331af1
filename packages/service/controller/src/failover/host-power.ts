/**
 * Reads the power state of hosts. Also checks while a host answers whether its power controls are reliable: a false
 * "off" would cause VMs to run twice. Stores the result, because the controller may start after the host has failed.
 */
import type {
  HostName,
  HostObservation,
  HostPower,
  InventoryHost,
  PowerMethod,
  PowerTrust,
  Snapshot,
} from "@trunkline/model";
import type { PowerReading, World } from "@trunkline/ports";
import { HostRounds } from "../concurrency/host-rounds.ts";
import { judgePower } from "../hosts/judge-power.ts";
import { unidentifiedText } from "@trunkline/ports";
import { assertOwnMachine } from "../hosts/own-machine.ts";
import type { HostParts } from "../state/host-records.ts";
import { failoverLimits } from "./limits.ts";

const limits = {
  powerTrustMs: 300_000,
  /** Time until a failed test is repeated. Management controllers lock an account after many wrong logins. */
  powerRetryMs: 60_000,
} as const;

type PowerWorld = Pick<World, "power" | "clock" | "inventory">;

type HostTest = (host: HostName, signal: AbortSignal) => Promise<boolean>;

export interface PowerProblem {
  readonly host: HostName;
  readonly why: string;
}

export interface PowerEvidence {
  readonly power: HostPower;
  /** Source of the state, or the reason why it is unknown. */
  readonly why: string;
  /** True if a power control has reported the state, not only libvirt. */
  readonly isReported: boolean;
  readonly problem?: string;
  /** True if a power control contradicts libvirt or another control, or belongs to another machine. */
  readonly isWrong?: boolean;
}

export class HostPowerReader {
  readonly #world: PowerWorld;
  readonly #trusts: HostParts<PowerTrust>;
  readonly #uuids = new Map<HostName, string>();
  readonly #controls = new Map<HostName, InventoryHost["power"]>();
  readonly #rounds: HostRounds;
  readonly #answers: HostTest;
  /** Hosts whose present controls have passed a test in this process, and whether they answered the last one. */
  readonly #passed = new Map<HostName, "answered" | "silent">();

  /** @param answers asks libvirt on the host. */
  constructor(world: PowerWorld, trusts: HostParts<PowerTrust>, answers: HostTest = async () => true) {
    this.#answers = answers;
    this.#world = world;
    this.#trusts = trusts;
    const ask = async (host: HostObservation, signal: AbortSignal): Promise<void> => await this.#learnOf(host, signal);
    this.#rounds = new HostRounds({
      clock: world.clock,
      everyMs: limits.powerTrustMs,
      atOnce: failoverLimits.powerAsksAtOnce,
      ask,
    });
  }

  isTrusted(host: HostName): boolean {
    return this.#trusts.get(host)?.isTrusted === true;
  }

  isSilent(host: HostName): boolean {
    return this.#passed.get(host) === "silent";
  }

  testAgain(host: HostName): void {
    this.#rounds.repeatFor(host);
  }

  async read(host: HostName, answers: boolean, signal: AbortSignal): Promise<PowerEvidence> {
    const controls = this.#world.power(host).filter(({ can }) => can.includes("tell"));
    if (controls.length === 0) return unknown("no power control reports whether the host is off");
    const readings = await Promise.all(controls.map(async (control) => await control.read(signal)));
    const hostUuid = this.#uuidOf(host);
    const verdict = judgePower(readings, { answers, ...(hostUuid === null ? {} : { hostUuid }) });
    if (verdict.power === "unknown") return { ...unknown(verdict.why), problem: verdict.why, isWrong: answers };
    const by = controls.filter((_, at) => reportsPower(readings[at], verdict.power)).map(({ method }) => method);
    const who = by.length === 0 ? "libvirt" : by.join(" and ");
    const problems = readings.flatMap(({ why, isUnidentified }, at) => {
      const method = controls[at]?.method;
      return why ?? (isUnidentified === true && method !== undefined ? unidentifiedText(host, method) : []);
    });
    const problem = problems.length === 0 ? {} : { problem: problems.join("; ") };
    return {
      power: verdict.power,
      why: `${who} reports the host as ${verdict.power}`,
      isReported: by.length > 0,
      ...problem,
    };
  }

  /**
   * Cuts the power after a check that the control belongs to this host.
   * @throws power.*; after `power.unreachable` the power may have been cut.
   */
  async cut(host: HostName, method: PowerMethod, signal: AbortSignal): Promise<void> {
    const control = this.#world.power(host).find((candidate) => candidate.method === method);
    if (control === undefined) return;
    await assertOwnMachine(this.#world, control, this.#uuidOf(host) ?? undefined, signal);
    await control.powerOff("cut", signal);
  }

  problems(): readonly PowerProblem[] {
    return this.#trusts.all().flatMap(({ host, problem }) => (problem === undefined ? [] : [{ host, why: problem }]));
  }

  learn(snapshot: Snapshot, signal: AbortSignal): void {
    for (const { name, power } of this.#world.inventory.hosts) {
      if (this.#controls.get(name) === power) continue;
      this.#controls.set(name, power);
      this.#passed.delete(name);
      this.#rounds.repeatFor(name);
    }
    this.#rounds.observe(snapshot, signal);
  }

  #uuidOf(host: HostName): string | null {
    return this.#uuids.get(host) ?? this.#trusts.get(host)?.hostUuid ?? null;
  }

  async #learnOf({ name: host, figures }: HostObservation, signal: AbortSignal): Promise<void> {
    if (figures !== null) this.#uuids.set(host, figures.hostUuid);
    if (!this.#world.power(host).some(({ can }) => can.includes("tell"))) return;
    const { isReported, isWrong = false, problem } = await this.read(host, true, signal);
    if (isReported) this.#passed.set(host, "answered");
    else {
      this.#rounds.repeatFor(host, limits.powerRetryMs);
      // The host may just have lost its power. "Off" is wrong only if the host answers after the report.
      if (!(await this.#answers(host, signal))) return;
      if (isWrong) this.#passed.delete(host);
      else if (this.#passed.has(host)) this.#passed.set(host, "silent");
    }
    const hostUuid = this.#uuidOf(host);
    const trust: PowerTrust = {
      host,
      isTrusted: this.#passed.has(host),
      hostUuid,
      problem,
    };
    const known = this.#trusts.get(host);
    const isSame =
      known?.isTrusted === trust.isTrusted && known.hostUuid === hostUuid && known.problem === trust.problem;
    if (!isSame) await this.#trusts.put(trust);
  }
}

const reportsPower = (reading: PowerReading | undefined, power: HostPower): boolean => reading?.state === power;

const unknown = (why: string): PowerEvidence => ({ power: "unknown", why, isReported: false });
