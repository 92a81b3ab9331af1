import { isDeepStrictEqual } from "node:util";
import type { Clock, EvpnSwitch, PhysicalSwitch } from "@trunkline/ports";
import { Slots } from "@trunkline/ports";
import { frrSwitch } from "../frr/frr-switch.ts";
import { Pace } from "../snmp/pace.ts";
import { sshShellOf, switchReader } from "./switch-reader.ts";
import { SwitchRegistry, loginText } from "./switch-registry.ts";
import type { StoredSwitch } from "./switch-registry.ts";
import { WatchedSwitch } from "./watched-switch.ts";
import type { MacsRead, WatchedReader, WatchOptions } from "./watched-switch.ts";

const limits = {
  /** Interval for detecting switches added by a command. */
  switchRegistryPollMs: 5_000,
  /** Maximum time that a query waits for a switch's first reading, or for a new one. */
  readingMs: 8_000,
  /** Maximum MAC table requests per second, for all switches together. Each needs about 0.1 ms of processor time. */
  snmpMacQuestions: 2_000,
  /**
   * Maximum number of MAC tables read in parallel. A reading that exceeds `macTableMs` continues, but frees its slot.
   */
  macTablesAtOnce: 40,
  macTableMs: 30_000,
} as const;

export interface PhysicalSwitches {
  readonly list: () => readonly PhysicalSwitch[];
  readonly evpn: () => readonly EvpnSwitch[];
  readonly close: () => void;
}

export interface SwitchUse extends Pick<WatchOptions, "isCommand"> {
  /** Timeout for one complete reading of each switch. Without it, the switches are polled. */
  readonly wholeWithinMs?: number;
}

export function physicalSwitches(
  stateFolder: string,
  clock: Clock,
  { wholeWithinMs, ...use }: SwitchUse = {},
): PhysicalSwitches {
  const options = { ...use, clock, timeoutMs: wholeWithinMs ?? limits.readingMs, isWhole: wholeWithinMs !== undefined };
  const pace = new Pace(limits.snmpMacQuestions);
  const tables = new Slots(limits.macTablesAtOnce);
  const macsInTurn: MacsInTurn = async (read, signal) => {
    const release = await tables.take(() => clock.nowMs(), signal);
    try {
      return await read(signal);
    } finally {
      release();
    }
  };
  const switchRegistry = new SwitchRegistry(stateFolder);
  const watched = new Map<string, { readonly kept: StoredSwitch; readonly device: WatchedSwitch }>();
  let rounds: NodeJS.Timeout | undefined;
  const forget = (name: string): void => {
    watched.get(name)?.device.close();
    watched.delete(name);
  };
  const list = (): readonly PhysicalSwitch[] => {
    rounds ??= setInterval(list, limits.switchRegistryPollMs).unref();
    tables.takeBack(clock.nowMs() - limits.macTableMs);
    const kept = storedIn(switchRegistry);
    for (const [name, before] of watched) if (!isDeepStrictEqual(kept.get(name), before.kept)) forget(name);
    for (const [name, entry] of kept) {
      if (watched.has(name)) continue;
      const place = { name, address: entry.address, port: entry.port, login: loginText(entry) };
      watched.set(name, {
        kept: entry,
        device: new WatchedSwitch(place, readerOf(switchRegistry, name, { pace, macsInTurn }), options),
      });
    }
    return [...watched.values()].map(({ device }) => device);
  };
  return {
    list,
    evpn: () =>
      [...storedIn(switchRegistry)].flatMap(([name, { address, port, login }]) =>
        login.version === "ssh" ? [frrSwitch(name, sshShellOf({ address, port, user: login.user }))] : [],
      ),
    close: () => {
      clearInterval(rounds);
      for (const name of watched.keys()) forget(name);
    },
  };
}

function storedIn(registry: SwitchRegistry): ReadonlyMap<string, StoredSwitch> {
  try {
    return registry.list();
  } catch {
    return new Map();
  }
}

type MacsInTurn = (read: WatchedReader["readMacs"], signal: AbortSignal) => Promise<MacsRead>;

interface Shared {
  readonly pace: Pace;
  readonly macsInTurn: MacsInTurn;
}

function readerOf(registry: SwitchRegistry, name: string, { pace, macsInTurn }: Shared): WatchedReader {
  let reader: WatchedReader | undefined;
  const opened = (): WatchedReader => (reader ??= switchReader(registry.open(name), pace));
  return {
    address: name,
    read: async (signal) => await opened().read(signal),
    readPorts: async (signal) => await opened().readPorts(signal),
    readMacs: async (signal) => await macsInTurn(async () => await opened().readMacs(signal), signal),
    portOf: async (mac, vlan, signal) => await opened().portOf(mac, vlan, signal),
  };
}
