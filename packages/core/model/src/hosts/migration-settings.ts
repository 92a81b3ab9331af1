/** The settings of the cluster for all migrations. With 0, Trunkline chooses. */
import { defined } from "../defined.ts";
import type { Inventory, InventoryHost } from "../inventory.ts";
import type { MoveRequest, StreamSecurity } from "../records/move.ts";

/** `on` is the default. It applies only if neither a host nor the request says anything else. */
export type EncryptionPolicy = StreamSecurity | "on";

export interface MigrationSettings {
  /** The least encryption of every migration. */
  readonly tls?: EncryptionPolicy;
  readonly connections?: number;
  readonly maxDowntimeMs?: number;
  /** Concurrent migrations from one host, and to one host. */
  readonly concurrent?: number;
}

/** The setting of a host replaces that of the cluster. If both hosts have one, the lower one applies. */
export function settingsBetween(
  { hosts }: Inventory,
  cluster: MigrationSettings,
  { source, target }: Pick<MoveRequest, "source" | "target">,
): Pick<MoveRequest, "connections" | "maxDowntimeMs"> {
  const ends = hosts.filter(({ name }) => name === source || name === target);
  const valueOf = (key: "connections" | "maxDowntimeMs"): number | undefined => {
    const own = ends.flatMap(({ migration }) => migration?.[key] ?? []);
    return own.length > 0 ? Math.min(...own) : unlessZero(cluster[key]);
  };
  return { connections: valueOf("connections"), maxDowntimeMs: valueOf("maxDowntimeMs") };
}

/** Returns the strictest of the values that the cluster, these hosts and the request have. */
export function encryptionPolicy(
  { hosts }: Inventory,
  cluster: Pick<MigrationSettings, "tls">,
  ends: readonly string[],
  requested?: StreamSecurity,
): EncryptionPolicy {
  const values = [
    requested,
    cluster.tls,
    ...hosts.filter(({ name }) => ends.includes(name)).map((host) => host.migration?.tls),
  ];
  return strictestFirst.find((value) => values.includes(value)) ?? "on";
}

const strictestFirst = ["certificates", "required", "opportunistic", "off"] as const;

export type HostMigrationSettings = Omit<MigrationSettings, "tls"> &
  Pick<InventoryHost, "peerUri" | "memoryMiB" | "cpuThreads">;

/** @param changes 0, or an empty `peerUri`, removes a setting of the host. */
export function withMigrationSettings(
  { migration: before, moveBudget: budget, ...others }: InventoryHost,
  { concurrent, connections: newConnections, maxDowntimeMs: newDowntimeMs, ...changes }: HostMigrationSettings,
): InventoryHost {
  const { connections, maxDowntimeMs, ...rest } = {
    ...before,
    ...defined({ connections: newConnections, maxDowntimeMs: newDowntimeMs }),
  };
  const { peerUri, memoryMiB, cpuThreads, ...host } = { ...others, ...defined(changes) };
  const migration = {
    ...rest,
    ...defined({ connections: unlessZero(connections), maxDowntimeMs: unlessZero(maxDowntimeMs) }),
  };
  const moveBudget = concurrent === undefined ? budget : { in: concurrent, out: concurrent };
  return {
    ...host,
    ...defined({
      peerUri: peerUri === "" ? undefined : peerUri,
      memoryMiB: unlessZero(memoryMiB),
      cpuThreads: unlessZero(cpuThreads),
    }),
    ...(Object.keys(migration).length > 0 && { migration }),
    ...(moveBudget !== undefined && concurrent !== 0 && { moveBudget }),
  };
}

const unlessZero = (value: number | undefined): number | undefined => (value === 0 ? undefined : value);
