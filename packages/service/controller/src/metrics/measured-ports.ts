import type { HostName } from "@trunkline/model";
import type { Clock, Hypervisor, Journal, Transfer, World } from "@trunkline/ports";
import type { ServiceMetrics } from "./service-metrics.ts";

type Methods<T> = readonly (keyof T & string)[];

const writes: Methods<Journal> = ["addMove", "amend", "append", "addReport"];

/**
 * Measured libvirt calls. Omits `watch` and `close`, which are no queries, and `measureDirtyRate`, whose duration is a
 * parameter.
 */
const questions: Methods<Hypervisor> = [
  "listVms",
  "survey",
  "domainState",
  "describeVm",
  "facts",
  "offers",
  "compareCpu",
  "networks",
  "equipment",
  "guestAddresses",
  "storedDefinition",
  "setAutostart",
  "progress",
  "tune",
  "lastTransfer",
  "announce",
  "abort",
  "resume",
  "destroy",
];

/** Measured calls of a migration. Omits `perform`, which lasts as long as the memory copy. */
const calls: Methods<Transfer> = [
  "begin",
  "prepare",
  "permit",
  "finish",
  "confirm",
  "unwind",
  "resumeSource",
  "releaseSource",
];

export function measuredJournal(
  journal: Journal,
  clock: Clock,
  metrics: Pick<ServiceMetrics, "journalAppended" | "journalFailed">,
): Journal {
  return measured(journal, writes, clock, (_name, seconds, isFailed) => {
    if (isFailed) metrics.journalFailed();
    else metrics.journalAppended(seconds);
  });
}

/** Existing dashboards use the name `sight` for `domainState`. */
export const measuredWorld = (world: World, metrics: Pick<ServiceMetrics, "observeRpc">): World =>
  observedWorld(world, (name, seconds, isFailed) => {
    metrics.observeRpc(name === "domain-state" ? "sight" : name, seconds, isFailed);
  });

/** @param told called after each libvirt call. Calls of a migration have no host, because they can go to either one. */
export function observedWorld<Ports extends World>(
  world: Ports,
  record: (name: string, seconds: number, isFailed: boolean, host?: HostName) => void,
): Ports {
  const { clock } = world;
  /** Wrappers are reused, because every query requests its hypervisor again. */
  const hypervisors = new WeakMap<Hypervisor, Hypervisor>();
  return replaced<World>(world, {
    hypervisor: (host) => {
      const inner = world.hypervisor(host);
      const known = hypervisors.get(inner);
      if (known !== undefined) return known;
      const outer = measured(inner, questions, clock, (name, seconds, isFailed) => {
        record(kebabCase(name), seconds, isFailed, host);
      });
      hypervisors.set(inner, outer);
      return outer;
    },
    openTransfer: async (...spec) =>
      measured(await world.openTransfer(...spec), calls, clock, (name, seconds, isFailed) => {
        record(kebabCase(name), seconds, isFailed);
      }),
  }) as Ports;
}

function measured<T extends object>(
  inner: T,
  names: Methods<T>,
  clock: Clock,
  observe: (name: string, seconds: number, isFailed: boolean) => void,
): T {
  const timed = names.map((name) => {
    const method = Reflect.get(inner, name) as (...values: readonly unknown[]) => Promise<unknown>;
    const wrapped = async (...values: readonly unknown[]): Promise<unknown> => {
      const startedMs = clock.nowMs();
      let isFailed = true;
      try {
        const answer = await method.apply(inner, [...values]);
        isFailed = false;
        return answer;
      } finally {
        observe(name, (clock.nowMs() - startedMs) / msPerSecond, isFailed);
      }
    };
    return [name, wrapped] as const;
  });
  return replaced(inner, Object.fromEntries(timed) as Partial<T>);
}

/** Overrides members of an object. The others are called on the original object, which may have private fields. */
export function replaced<T extends object>(inner: T, members: Partial<T>): T {
  return new Proxy(inner, {
    get: (target, key): unknown => {
      if (Object.hasOwn(members, key)) return Reflect.get(members, key);
      const value: unknown = Reflect.get(target, key, target);
      return typeof value === "function" ? (value as (...values: unknown[]) => unknown).bind(target) : value;
    },
  });
}

const kebabCase = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

const msPerSecond = 1_000;
