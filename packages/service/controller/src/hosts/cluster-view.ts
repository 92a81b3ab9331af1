/** The observed cluster. Requests are rejected until all hosts were surveyed once. */
import { withMatchingVms } from "@trunkline/scheduler";
import { TrunklineError } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { ClusterPlane } from "../plane/control-plane.ts";
import type { HostController } from "./host-controller.ts";
import { withManagedPart } from "./managed-part.ts";
import type { ManagedHosts, ManagedPart } from "./managed-part.ts";
import type { PlacementFacts } from "./placement-facts.ts";

const limits = {
  /** Time between two surveys that measure a load, which is the difference between two readings. */
  secondSurveyMs: 2_000,
} as const;

export interface ClusterViewOptions {
  readonly facts: Pick<PlacementFacts, "current" | "readCaches" | "readRoutes" | "readPrivateNetworks">;
  readonly hosts: Pick<HostController, "refresh">;
  readonly managed?: ManagedHosts;
  readonly clock: Clock;
  /** Read-only commands survey the hosts only if they need them. */
  readonly isReadOnly: boolean;
}

export class ClusterView implements ClusterPlane {
  readonly #options: ClusterViewOptions;
  #isOpen = false;
  #whole: { readonly own: Snapshot; readonly part: ManagedPart; readonly snapshot: Snapshot } | undefined;
  #managedChanges = 0;

  constructor(options: ClusterViewOptions) {
    this.#options = options;
  }

  /** True after the first survey of all hosts. Migrations and evacuations start only then. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  open(): void {
    this.#isOpen = true;
  }

  snapshot(): Snapshot {
    const own = this.own();
    const part = this.#options.managed?.current();
    if (part === undefined) return own;
    if (this.#whole?.own === own && this.#whole.part === part) return this.#whole.snapshot;
    this.#managedChanges += 1;
    const moment = { sequence: own.sequence + this.#managedChanges, takenAt: this.#options.clock.timestamp() };
    const whole = withManagedPart(own, part);
    this.#whole = { own, part, snapshot: { ...whole, ...moment, rules: withMatchingVms(whole.rules, whole.vms) } };
    return this.#whole.snapshot;
  }

  /** Returns the snapshot without the clusters of managers, for components that need libvirt or a shell. */
  own(): Snapshot {
    return this.#options.facts.current();
  }

  /** Reads the caches, routes and private networks again. Call it before choosing a host. Never rejects. */
  async preparePlacement(): Promise<void> {
    const { facts } = this.#options;
    await Promise.all([facts.readCaches(), facts.readRoutes(), facts.readPrivateNetworks()]);
  }

  async refresh(signal: AbortSignal): Promise<Snapshot> {
    const { hosts, managed } = this.#options;
    await Promise.all([hosts.refresh(signal), managed?.current() && managed.refresh("all", signal)]);
    return this.snapshot();
  }

  /** Rejects requests before the first survey, because "no host has this VM" could be wrong. */
  requireReady(): void {
    if (this.#isOpen) return;
    throw new TrunklineError(
      "service.unavailable",
      "the controller has not finished reading its hosts after the start",
    );
  }

  /** Resolves after every host was surveyed once. */
  async observe(signal: AbortSignal): Promise<void> {
    if (this.#options.isReadOnly) await this.refresh(signal);
    else this.requireReady();
  }

  /** Also surveys the hosts a second time if the load of a VM is unknown, because a single command has one reading. */
  async refreshLoads(signal: AbortSignal): Promise<void> {
    await this.observe(signal);
    await this.preparePlacement();
    const { vms } = this.own();
    if (vms.every(({ power, cpuUsedRatio }) => power !== "running" || cpuUsedRatio !== null)) return;
    await this.#options.clock.sleep(limits.secondSurveyMs, signal);
    await this.refresh(signal);
  }
}
