/** One cluster with one policy. Prepares the policy's input like the controller's balance loop. */
import { readConfig } from "@trunkline/config";
import { LoadForecast, LoadRecord } from "@trunkline/controller";
import type { LoadHistory as StoredLoads } from "@trunkline/ports";
import { LoadHistory } from "@trunkline/scheduler";
import { policyInput } from "./our-policy.ts";
import type { Policy } from "./policy.ts";
import type { DayWorld } from "./world.ts";

const { watchMs, forecastMs } = readConfig().balance;

export class PolicyRun {
  readonly world: DayWorld;
  readonly policy: Policy | undefined;
  plans = 0;
  cpuMs = 0;
  readonly #history: LoadHistory;
  readonly #past:
    | { readonly record: LoadRecord; readonly loads: StoredLoads; readonly forecast: LoadForecast }
    | undefined;

  /** @param loads where the run stores its loads. Absent: the policy gets no forecast. */
  constructor(world: DayWorld, policy: Policy | undefined, loads?: StoredLoads) {
    this.world = world;
    this.policy = policy;
    this.#history = policy?.reads === "demand" ? LoadHistory.forBalance(watchMs) : new LoadHistory(watchMs);
    this.#past = loads && { record: new LoadRecord(), loads, forecast: new LoadForecast(loads, fail) };
  }

  async pass(demand: Float64Array, minute: number): Promise<void> {
    const { world, policy } = this;
    world.pass(demand);
    if (policy === undefined) return;
    const observed = world.observed(policy.reads);
    this.#history.add(observed);
    const slot = await this.#past?.record.averages.add(observed, observed.takenAt);
    if (slot !== undefined) await this.#past?.loads.add(slot.startMs, slot.loads);
    if (world.isMoving || minute % policy.everyMinutes !== 0) return;
    const input = policyInput(observed, this.#history, world);
    const { snapshot } = (await this.#past?.forecast.expected(input.snapshot, forecastMs)) ?? input;
    const before = process.cpuUsage();
    const moves = policy.plan({ ...input, snapshot });
    const { user, system } = process.cpuUsage(before);
    this.plans += 1;
    this.cpuMs += (user + system) / 1_000;
    world.request(moves);
  }
}

function fail(error: unknown): never {
  throw error;
}
