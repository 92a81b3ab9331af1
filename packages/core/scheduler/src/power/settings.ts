import type { HostName, HostServices, HostStandby, PowerAutomation } from "@trunkline/model";

export interface PowerSettings {
  readonly automation: PowerAutomation;
  /** No host is put to sleep while the expected CPU use of the awake hosts is above this ratio. */
  readonly lowRatio: number;
  /** A host is woken above this ratio. No host is put to sleep if the others would exceed it. */
  readonly highRatio: number;
  /** Highest demand within this time counts when a host is put to sleep. To wake a host, current demand is enough. */
  readonly sleepWindowMs: number;
  readonly minHosts: number;
  /** Number of hosts that may fail, the largest first, while the others can still hold every VM. */
  readonly failoverHosts: number;
  /** Maximum number of sleeps per host and day, because switching wears out hardware. */
  readonly sleepsPerDay: number;
}

export interface PowerFigures {
  readonly idleWatts: number;
  readonly peakWatts: number;
  readonly asleepWatts: number;
  readonly wakeMs: number;
}

export interface PoweredHost {
  readonly host: HostName;
  readonly automation: PowerAutomation;
  readonly standby: HostStandby | undefined;
  readonly hasPowerControl: boolean;
  readonly figures: PowerFigures;
  /** Another device needs the host awake, or its VMs cannot leave; null: neither is known. */
  readonly needed: { readonly kind: "needed" | "evacuation"; readonly message: string } | null;
  /** Services for other machines, as the host reports them. They matter only while it is awake. */
  readonly services: HostServices;
}

/** Linear between idle and full load, like common power models. @param busyRatio CPU use, 0 to 1. */
export const wattsOf = ({ idleWatts, peakWatts }: PowerFigures, busyRatio: number): number =>
  idleWatts + (peakWatts - idleWatts) * Math.min(1, Math.max(0, busyRatio));
