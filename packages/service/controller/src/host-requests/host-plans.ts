import type { CpuBaseline, FailoverPlan, HostCompatibility, HostName, StandbyPreview } from "@trunkline/model";
import { failoverQuestions, planFailover, planVerdict } from "@trunkline/scheduler";
import type { Arrival, FailoverInput } from "@trunkline/scheduler";
import { startVerdicts } from "../moves/planned-verdict.ts";
import type { VerdictOptions } from "../moves/planned-verdict.ts";
import type { Failover } from "../failover/failover.ts";
import type { PowerLoop } from "../power/power-loop.ts";
import { compatibilityOf } from "./compatibility.ts";
import { cpuBaselineOf } from "./cpu-baseline.ts";

export interface HostPlansOptions {
  readonly context: (signal: AbortSignal) => Promise<VerdictOptions>;
  readonly arrivals: () => readonly Arrival[];
  readonly power: Pick<PowerLoop, "preview">;
  /** Failover data. Only a service has them, because only a service restarts VMs after a host failure. */
  readonly failover?: Pick<Failover, "plan">;
}

export class HostPlans {
  readonly #options: HostPlansOptions;

  constructor(options: HostPlansOptions) {
    this.#options = options;
  }

  async compatibility(host: HostName, other: HostName, signal: AbortSignal): Promise<HostCompatibility> {
    return await compatibilityOf(await this.#options.context(signal), host, other, signal);
  }

  async cpuBaseline(hosts: readonly string[], signal: AbortSignal): Promise<CpuBaseline> {
    const { world, snapshot } = await this.#options.context(signal);
    return await cpuBaselineOf(world, snapshot, hosts, signal);
  }

  async standby(host: HostName, action: StandbyPreview["action"], signal: AbortSignal): Promise<StandbyPreview> {
    const { world } = await this.#options.context(signal);
    world.hypervisor(host);
    return await this.#options.power.preview(host, action, signal);
  }

  async failover(host: HostName, signal: AbortSignal): Promise<FailoverPlan> {
    const { context, arrivals, failover } = this.#options;
    const now = await context(signal);
    now.world.hypervisor(host);
    if (failover !== undefined) return await failover.plan(host, signal);
    // Without a controller, nothing restarts VMs, so the plan only shows where they could start.
    const verdicts = startVerdicts(now, "restart");
    const input: FailoverInput = {
      host,
      arrivals: arrivals(),
      snapshot: now.snapshot,
      verdictOf: verdicts.of,
      isUnlikely: verdicts.isUnlikely,
    };
    await verdicts.answer(() => failoverQuestions(input), signal);
    const plan = planFailover(input);
    return { ...plan, verdict: planVerdict(plan, undefined, now.snapshot) };
  }
}
