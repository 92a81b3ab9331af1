/** Thresholds of the findings, with defaults and their sources. Callers may override each value. */
import { defined } from "@trunkline/model";

export interface FindingPolicy {
  /** Share of the capacity, in one direction, above which a link counts as full. */
  readonly utilisationRatio: number;
  /** Flows below this share of a link are not affected by migrations on the link. */
  readonly flowsRatio: number;
  /** Share of damaged or dropped frames above which a link is reported. */
  readonly lossRatio: number;
  /** Extra round-trip time above which a detour between sites is reported. */
  readonly tromboneLatencyUs: number;
  /** Traffic above which a detour between sites is reported. */
  readonly tromboneRateBps: number;
  /** Traffic between two endpoints above which they should move together. */
  readonly chattyRateBps: number;
  readonly distance: DistanceLimit;
  /** Maximum number of concurrent migrations. Smaller batches use their own size. */
  readonly concurrentMoves: number;
  readonly moveRateBps?: number;
  /**
   * True if migrations yield to other flows, as Trunkline's do. Then only links that are full without migrations are
   * reported.
   */
  readonly movesGiveWay?: boolean;
  /** The caller checks the VLANs of VMs that the fabric does not describe. Only their measured traffic is judged. */
  readonly skipsUndescribed?: boolean;
  /** The moves are restarts after a failure of this host, so its other VMs do not run. */
  readonly failedHost?: string;
  /** Total rate of migrations on a link between sites that has no budget of its own. */
  readonly budgetBps?: number;
  /** Seed of the hashes that distribute large flows over equal paths. */
  readonly seed: number;
}

export type FindingOptions = Partial<FindingPolicy>;

/** Published limits for long-distance live migration. They differ by product version. */
export interface DistanceLimit {
  readonly name: string;
  readonly roundTripUs: number;
  readonly rateBps: number;
  readonly source: string;
}

export const distanceLimits = {
  "vsphere-4.1": {
    name: "vsphere-4.1",
    roundTripUs: 5_000,
    rateBps: 622e6,
    source: "VMware vSphere 4.1 and Cisco, long-distance vMotion: 622 Mbit/s and 5 ms",
  },
  "vsphere-5-metro": {
    name: "vsphere-5-metro",
    roundTripUs: 10_000,
    rateBps: 250e6,
    source: "VMware vSphere 5.0 Metro vMotion: 250 Mbit/s for each session and 10 ms",
  },
  "vsphere-6": {
    name: "vsphere-6",
    roundTripUs: 150_000,
    rateBps: 250e6,
    source: "VMware vSphere 6.0 to 6.7, vCenter Server and Host Management: 250 Mbit/s for each session and 150 ms",
  },
} as const satisfies Readonly<Record<string, DistanceLimit>>;

export const defaultPolicy: FindingPolicy = {
  // The max-min model describes long TCP flows. The last 10 % are reserved for bursts.
  utilisationRatio: 0.9,
  flowsRatio: 0.05,
  lossRatio: 1e-4,
  tromboneLatencyUs: 500,
  tromboneRateBps: 10e6,
  chattyRateBps: 100e6,
  distance: distanceLimits["vsphere-6"],
  concurrentMoves: 2,
  seed: 1,
};

export const policyOf = (options: FindingOptions = {}): FindingPolicy => ({ ...defaultPolicy, ...defined(options) });
