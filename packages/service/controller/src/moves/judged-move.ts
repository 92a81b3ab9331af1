import type { Fabric } from "@trunkline/fabric";
import type { MoveFacts } from "@trunkline/migration";
import type {
  CheckResult,
  HostName,
  LinkTraffic,
  MigrationSettings,
  MoveId,
  MoveRequest,
  NetworkReport,
  Prediction,
  Snapshot,
  VmId,
} from "@trunkline/model";
import type { Store, TransferProgress } from "@trunkline/ports";
import type { Arrival } from "@trunkline/scheduler";
import type { DirtyRates } from "../facts/dirty-rate-watch.ts";
import type { PlanView } from "../facts/network/plan-network.ts";
import type { PacketTests } from "../facts/network/packet-tests.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";

export interface JudgedMove {
  readonly request: MoveRequest;
  readonly facts: MoveFacts;
  readonly checks: readonly CheckResult[];
  readonly predicted: Prediction;
  /** Predicts the move with this share of the current dirty rate. Absent: the dirty rate was not measured. */
  readonly predictWith?: ((writeShare: number) => Prediction) | undefined;
  /** Predicts the move with the rate and the compression of its running copy. Undefined while these are unknown. */
  readonly correct?: ((progress: TransferProgress) => Prediction | undefined) | undefined;
  readonly network: NetworkReport;
  /** Remaining wait if only the EVPN fabric's move limit blocks the move. */
  readonly blockedForMs?: number;
  /** Set if the move starts before all measurements have ended. Resolves to the final checks and prediction. */
  readonly refined?: Promise<Expectation>;
  /** Set if the source still listens to the guest. The migration may begin, but the guest must not leave before these checks. */
  readonly late?: Promise<Pick<JudgedMove, "facts" | "checks">> | undefined;
}

export type Expectation = Pick<JudgedMove, "checks" | "predicted" | "network">;

export interface MoveContext {
  readonly world: InformedWorld;
  readonly store: Store;
  readonly snapshot: Snapshot;
  readonly alongside: readonly MoveRequest[];
  readonly planned?: readonly Arrival[];
  readonly dirtyRate: DirtyRates;
  readonly vlanProofs: PacketTests;
  readonly rates: RateOffers;
  readonly shareBps?: number;
  readonly policy: AutomationPolicy;
  /** Switch state shared by all moves of a plan; absent: read for this move. */
  readonly planView?: PlanView;
  /** True if the move starts right after its checks; absent for previews and plans. */
  readonly begins?: boolean;
}

export interface AutomationPolicy extends MigrationSettings {
  /** Automatic migrations may lead to a host with an older QEMU. */
  readonly olderQemu?: boolean;
  readonly memoryOvercommit?: number;
}

export interface RateOffers {
  /** Undefined: unlimited. */
  offerBps(move: LinkUser, fabric: Fabric): number | undefined;
  /** The rate that the measured traffic on its links will leave to the move. Undefined if none of them is busy. */
  roomBps(move: LinkUser, fabric: Fabric, signal: AbortSignal): Promise<number | undefined>;
}

export interface LinkUser {
  readonly id: MoveId;
  readonly vm: VmId;
  readonly source: HostName;
  readonly links: readonly LinkTraffic[];
  readonly askedBps?: number;
  readonly connections?: number;
}

/** The settings can change while the controller runs, so the policy reads them at each use. */
export const livePolicy = (balance: AutomationPolicy, migration: MigrationSettings = {}): AutomationPolicy =>
  Object.create(balance, {
    tls: { get: () => migration.tls },
    connections: { get: () => migration.connections },
    maxDowntimeMs: { get: () => migration.maxDowntimeMs },
    concurrent: { get: () => migration.concurrent },
  }) as AutomationPolicy;
