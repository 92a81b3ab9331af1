/** Implements `VirtualSwitch` by OVSDB (RFC 7047). The MAC table comes from ovs-vswitchd's control socket. */
import { OvsdbError, connectControl, connectSwitch } from "@trunkline/ovsdb";
import type { OvsControl, SwitchPort, VirtualSwitchClient } from "@trunkline/ovsdb";
import { connectOpenFlow } from "@trunkline/openflow";
import type { OpenFlowConnection, PortStatistics } from "@trunkline/openflow";
import { isSamePortVlans } from "@trunkline/fabric";
import type { FabricPort, PortVlans } from "@trunkline/fabric";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { PortFaults, SwitchAccess } from "@trunkline/model";
import type { MacEntry, PortCounters, SwitchBridge, VirtualSwitch } from "@trunkline/ports";
import { adapterLimits } from "../limits.ts";
import { sharedLimits } from "@trunkline/ports";

export class OpenVSwitch implements VirtualSwitch {
  readonly name: string;
  readonly bridge: string;
  readonly ovsdb: string;
  readonly canReadMacTable: boolean;
  readonly #access: SwitchAccess;
  #database: Promise<VirtualSwitchClient> | undefined;
  #control: Promise<OvsControl> | undefined;
  #flows: Promise<OpenFlowConnection> | undefined;
  #isClosed = false;

  constructor(name: string, access: SwitchAccess) {
    this.name = name;
    this.bridge = access.bridge;
    this.ovsdb = access.ovsdb;
    this.canReadMacTable = access.control !== undefined;
    this.#access = access;
  }

  async readBridges(signal: AbortSignal): Promise<readonly SwitchBridge[]> {
    return await this.#ask("read its ports", async () => {
      const database = await this.#databaseOf(signal);
      const { bridges } = await database.readTopology(signal);
      return bridges.map((bridge) => {
        const own = bridge.ports.find((port) => port.name === bridge.name)?.interfaces[0]?.mtu;
        return {
          name: bridge.name,
          mtu: own,
          ...(bridge.datapathType === "" ? {} : { datapathType: bridge.datapathType }),
          ...(bridge.stpEnable && { runsSpanningTree: true }),
          ports: bridge.ports.filter((port) => port.name !== bridge.name).map(portOf),
          interfaces: bridge.ports.flatMap((port) => port.interfaces.map(({ name }) => name)),
        };
      });
    });
  }

  async macTable(signal: AbortSignal): Promise<readonly MacEntry[]> {
    return await this.#ask("read its MAC table", async () => {
      const control = await this.#controlOf(signal);
      const entries = await control.macTable(this.bridge, signal);
      return entries.flatMap(({ mac, vlan, port }) => (port === undefined ? [] : [{ mac, vlan, port }]));
    });
  }

  async counters(signal: AbortSignal): Promise<readonly PortCounters[]> {
    return await this.#ask("read its counters", async () => {
      const database = await this.#databaseOf(signal);
      const { bridges } = await database.readTopology(signal);
      const ports = bridges.find((bridge) => bridge.name === this.bridge)?.ports ?? [];
      if (this.#access.openflow === undefined) return ports.flatMap(countersOf);
      const flows = await this.#flowsOf(this.#access.openflow, signal);
      const counted = new Map((await flows.dumpPorts({ signal })).map((row) => [row.port, row]));
      return ports.flatMap((port) => liveCountersOf(port, counted));
    });
  }

  async setPortVlans(port: string, before: PortVlans, after: PortVlans, signal: AbortSignal): Promise<void> {
    await this.#ask(`change its port ${port}`, async () => {
      const database = await this.#databaseOf(signal);
      try {
        await database.setPortVlans(port, columnsOf(after), {
          signal,
          onlyIf: (row) => isSamePortVlans(vlansOf(row), before),
        });
      } catch (error) {
        if (!(error instanceof OvsdbError) || error.code !== "ovsdb.conflict") throw error;
        throw new TrunklineError(
          "fabric.changed",
          `port ${port} of ${this.name} was changed by somebody else in the meantime`,
          { cause: error, details: { switch: this.name, port } },
        );
      }
    });
  }

  /** Later calls fail, because a new connection would keep the process from exiting. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#disconnect();
  }

  async #disconnect(): Promise<void> {
    const [database, control, flows] = [this.#database, this.#control, this.#flows];
    this.#flows = undefined;
    this.#database = undefined;
    this.#control = undefined;
    await (await database?.catch(() => undefined))?.close();
    await (await control?.catch(() => undefined))?.close();
    await (await flows?.catch(() => undefined))?.close();
  }

  #flowsOf(address: string, signal: AbortSignal): Promise<OpenFlowConnection> {
    this.#flows ??= connectOpenFlow(address, { signal, connectTimeoutMs: adapterLimits.connectMs });
    return this.#flows;
  }

  #databaseOf(signal: AbortSignal): Promise<VirtualSwitchClient> {
    this.#database ??= connectSwitch(this.ovsdb, {
      signal,
      connectTimeoutMs: adapterLimits.connectMs,
      callTimeoutMs: sharedLimits.questionMs,
    });
    return this.#database;
  }

  #controlOf(signal: AbortSignal): Promise<OvsControl> {
    const { control } = this.#access;
    if (control === undefined)
      throw new TrunklineError(
        "host.unreachable",
        `the MAC table of ${this.name} can only be read over its control socket`,
        {
          hint: "If the switch runs on this machine, add `control` to it in the inventory.",
        },
      );
    this.#control ??= (async () => {
      const portNamer = await this.#databaseOf(signal);
      return await connectControl(control, { signal, connectTimeoutMs: adapterLimits.connectMs, portNamer });
    })();
    return this.#control;
  }

  async #ask<T>(doing: string, work: () => Promise<T>): Promise<T> {
    try {
      if (this.#isClosed) throw new Error("Trunkline has closed its connection");
      return await work();
    } catch (error) {
      await this.#disconnect();
      if (error instanceof TrunklineError) throw error;
      throw new TrunklineError(
        "host.unreachable",
        `switch ${this.name} is unreachable (could not ${doing}): ${messageOf(error)}`,
        {
          cause: error,
          details: { switch: this.name },
        },
      );
    }
  }
}

function portOf(port: SwitchPort): FabricPort {
  const mtu = port.interfaces[0]?.mtu;
  return { name: port.name, vlans: vlansOf(port), mtu };
}

function liveCountersOf(
  { name, interfaces }: SwitchPort,
  counted: ReadonlyMap<number, PortStatistics>,
): readonly PortCounters[] {
  const rows = interfaces.flatMap((row) => (row.ofport === undefined ? [] : (counted.get(row.ofport) ?? [])));
  if (rows.length === 0) return [];
  const sum = (key: Exclude<keyof PortStatistics, "port">): number =>
    Number(rows.reduce((total, row) => total + row[key], 0n));
  return [
    {
      port: name,
      receivedBytes: sum("receivedBytes"),
      receivedFrames: sum("receivedFrames"),
      sentBytes: sum("sentBytes"),
      sentFrames: sum("sentFrames"),
      faults: faultsOf(interfaces),
    },
  ];
}

function faultsOf(interfaces: SwitchPort["interfaces"]): PortFaults {
  const sum = (...keys: readonly string[]): number =>
    interfaces.reduce((total, row) => total + keys.reduce((own, key) => own + (row.statistics[key] ?? 0), 0), 0);
  return { errors: sum("rx_errors", "tx_errors"), drops: sum("tx_dropped") };
}

/**
 * Adds up the interface counters in the database, which are up to five seconds old (ovs-vswitchd.conf.db(5),
 * Open_vSwitch table, other_config:stats-update-interval).
 */
export function countersOf({ name, interfaces }: SwitchPort): readonly PortCounters[] {
  const sum = (key: string): number => interfaces.reduce((total, row) => total + (row.statistics[key] ?? 0), 0);
  if (interfaces.every((row) => Object.keys(row.statistics).length === 0)) return [];
  return [
    {
      port: name,
      receivedBytes: sum("rx_bytes"),
      receivedFrames: sum("rx_packets"),
      sentBytes: sum("tx_bytes"),
      sentFrames: sum("tx_packets"),
      faults: faultsOf(interfaces),
    },
  ];
}

export function columnsOf(vlans: PortVlans): Parameters<VirtualSwitchClient["setPortVlans"]>[1] {
  switch (vlans.kind) {
    case "access":
      return { tag: vlans.tag, vlanMode: "access" };
    case "trunk": {
      const trunks = vlans.trunks === "all" ? [] : vlans.trunks;
      if (vlans.native === undefined) return { trunks, vlanMode: "trunk" };
      return {
        tag: vlans.native,
        trunks,
        vlanMode: vlans.isNativeTagged === true ? "native-tagged" : "native-untagged",
      };
    }
    case "unknown":
      throw new TrunklineError("fabric.changed", "a port cannot be set to unknown VLANs");
  }
}

/** Evaluates `vlan_mode`, `tag` and `trunks` (ovs-vswitchd.conf.db(5), Port table). */
export function vlansOf(port: Pick<SwitchPort, "vlanMode" | "tag" | "trunks">): PortVlans {
  const { vlanMode, tag, trunks } = port;
  const isAccess = vlanMode === "access" || (vlanMode === undefined && tag !== undefined);
  if (isAccess) return { kind: "access", tag: tag ?? 0 };
  if (vlanMode === "dot1q-tunnel") return { kind: "unknown", why: "an 802.1ad tunnel port" };
  const carried = trunks.length === 0 ? "all" : trunks;
  if (tag === undefined || vlanMode === "trunk") return { kind: "trunk", trunks: carried };
  return {
    kind: "trunk",
    trunks: carried,
    native: tag,
    ...(vlanMode === "native-tagged" && { isNativeTagged: true }),
  };
}
