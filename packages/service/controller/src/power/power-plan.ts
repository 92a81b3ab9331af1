import { neededHosts, whyAllAwake } from "@trunkline/scheduler";
import type { PoweredHost, PowerFigures, PowerInput, PowerSettings } from "@trunkline/scheduler";
import { messageOf } from "@trunkline/model";
import type { HostName, HostObservation, HostServices, HostStandby, Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { placementsOf } from "../network/fabric-now.ts";

export interface PowerConfig extends PowerSettings, PowerFigures {
  readonly intervalMs: number;
  /** Times when hosts may be in standby. Empty means always. */
  readonly hours: readonly string[];
  readonly timeZone: string;
  /** Ports and programs whose clients do not keep a host on. */
  readonly harmlessServices?: readonly string[];
}

export interface GatheredPower {
  readonly world: World;
  readonly snapshot: Snapshot;
  readonly config: PowerConfig;
  readonly standbyOf: (host: HostName) => HostStandby | undefined;
  readonly figuresOf: (host: HostObservation) => PowerFigures;
  readonly servicesOf: (host: HostName) => HostServices;
  /** Hosts whose VMs cannot move elsewhere, with the reason. */
  readonly stuck: ReadonlyMap<HostName, string>;
}

/** Collects the planner's input. Hosts in standby have the figures from before their standby. */
export async function gatherPower(
  gathered: GatheredPower,
): Promise<Pick<PowerInput, "snapshot" | "hosts" | "settings" | "allAwake">> {
  const { world, snapshot, config, standbyOf, figuresOf, servicesOf, stuck } = gathered;
  const hosts = snapshot.hosts.map((host) => ({
    ...host,
    figures: host.figures ?? standbyOf(host.name)?.size ?? null,
  }));
  const needed = await neededNow(world, snapshot, standbyOf);
  const powered = hosts.map((host): PoweredHost => {
    const standby = standbyOf(host.name);
    const evacuation = stuck.get(host.name);
    const need = needed.of(host.name);
    return {
      host: host.name,
      automation: standby?.automation ?? (config.automation === "off" ? "manual" : config.automation),
      standby,
      hasPowerControl: canSleepAndWake(world, host.name),
      figures: figuresOf(host),
      services: servicesOf(host.name),
      needed:
        need !== undefined
          ? { kind: "needed", message: need }
          : evacuation === undefined
            ? null
            : { kind: "evacuation", message: evacuation },
    };
  });
  return {
    snapshot: { ...snapshot, hosts },
    hosts: new Map(powered.map((host) => [host.host, host])),
    settings: config,
    allAwake: whyAllAwake(config.hours, config.timeZone, snapshot.takenAt),
  };
}

export function canSleepAndWake(world: World, host: HostName): boolean {
  const cans = world.power(host).flatMap(({ can }) => can);
  return cans.includes("wake") && (cans.includes("shut-down") || cans.includes("cut"));
}

/** If the fabric document cannot be read, every host counts as needed. */
async function neededNow(
  world: World,
  snapshot: Snapshot,
  standbyOf: GatheredPower["standbyOf"],
): Promise<{ readonly of: (host: HostName) => string | undefined }> {
  const absent = new Set<string>(
    snapshot.hosts
      .filter(({ name, reach }) => reach.kind !== "up" || (standbyOf(name)?.phase ?? "awake") !== "awake")
      .map(({ name }) => name),
  );
  try {
    const document = await world.fabricDocument();
    if (document === undefined) return { of: () => undefined };
    const places = placementsOf(snapshot);
    // The document may not know the current hosts of VMs that route traffic.
    const endpoints = document.endpoints.map((endpoint) => ({
      ...endpoint,
      device: places.get(endpoint.name) ?? endpoint.device,
    }));
    const needed = neededHosts({ ...document, endpoints }, absent);
    return { of: (host) => needed.get(host) };
  } catch (error) {
    return { of: () => `the host may be needed, because the fabric document cannot be read: ${messageOf(error)}` };
  }
}
