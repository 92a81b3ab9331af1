import type { FailoverPlan, HostCompatibility, HostName, StandbyPreview } from "@trunkline/model";
import { failoverQuestions, planFailover, planVerdict } from "@trunkline/scheduler";
import type { Arrival, FailoverInput } from "@trunkline/scheduler";
import { startVerdicts } from "../moves/planned-verdict.ts";
import type { VerdictOptions } from "../moves/planned-verdict.ts";
import type { Failover } from "../failover/failover.ts";
import type { PowerLoop } from "../power/power-loop.ts";
import { compatibilityOf } from "./compatibility.ts";

export interface HostPlansOptions {
  readonly context: (signal: AbortSignal) => Promise<VerdictOptions>;
  readonly arrivals: () => readonly Arrival[];
  readonly power: Pick<PowerLoop, "preview">;
  /** Failover data. Only a service has them, because only a service restarts VMs after a host failure. */
  readonly failover?: Pick<
    Failover,
    "lastSeenOn" | "whyHeld" | "inOrder" | "ranksOf" | "protectionOf" | "whyConfirmed" | "automation"
  >;
}

export class HostPlans {
  readonly #options: HostPlansOptions;

  constructor(options: HostPlansOptions) {
    this.#options = options;
  }

  async compatibility(host: HostName, other: HostName, signal: AbortSignal): Promise<HostCompatibility> {
    return await compatibilityOf(await this.#options.context(signal), host, other, signal);
  }

  async standby(host: HostName, action: StandbyPreview["action"], signal: AbortSignal): Promise<StandbyPreview> {
    const { world } = await this.#options.context(signal);
    world.hypervisor(host);
    return await this.#options.power.preview(host, action, signal);
  }

  async failover(host: HostName, signal: AbortSignal): Promise<FailoverPlan> {
    const { context, arrivals, failover } = this.#options;
    const now = await context(signal);
    // If the host failed before this controller started, the snapshot lacks its VMs.
    const isKnown = now.snapshot.vms.some((vm) => vm.host === host);
    const vms = isKnown ? now.snapshot.vms : [...now.snapshot.vms, ...(failover?.lastSeenOn(host) ?? [])];
    const ranks = failover?.ranksOf(vms.filter((vm) => vm.host === host));
    const around = { ...now, snapshot: { ...now.snapshot, vms } };
    const plan = await failoverPlanOf(around, { host, arrivals: arrivals(), ranks }, signal);
    if (failover === undefined) return { ...plan, verdict: planVerdict(plan, undefined, around.snapshot) };
    const restarts = failover.inOrder(plan.restarts).map(async (restart) => {
      const held = await failover.whyHeld(restart.vm, host);
      if (held === null) return { ...restart, held };
      return { ...restart, held, warnings: [...restart.warnings, `the VM would not restart automatically: ${held}`] };
    });
    const complete = {
      ...plan,
      restarts: await Promise.all(restarts),
      protection: failover.protectionOf(host),
      confirmation: failover.whyConfirmed(host),
    };
    return { ...complete, verdict: planVerdict(complete, failover.automation, around.snapshot) };
  }
}

/**
 * Plans the restart of a host's VMs and changes nothing. If the host does not answer, uses the stored definitions of
 * its VMs.
 * @throws host.unknown
 */
async function failoverPlanOf(
  around: VerdictOptions,
  failure: Pick<FailoverInput, "host" | "arrivals" | "ranks">,
  signal: AbortSignal,
): Promise<FailoverPlan> {
  around.world.hypervisor(failure.host);
  const verdicts = startVerdicts({ ...around, predictsFailure: true });
  const input: FailoverInput = { ...failure, snapshot: around.snapshot, verdictOf: verdicts.of };
  await verdicts.answer(() => failoverQuestions(input), signal);
  return planFailover(input);
}
