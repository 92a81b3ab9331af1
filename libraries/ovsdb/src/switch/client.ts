/**
 * Reads a virtual switch and changes the VLANs and queues of its ports.
 *
 * INVARIANTS
 * - A change is committed only if the row is unchanged since it was read (`wait` with timeout 0). Otherwise the row is
 * read again and the change repeated, up to MAX_GUARDED_ATTEMPTS times.
 * - A successful change has been applied by ovs-vswitchd, not only written to the database.
 */
import { OvsdbError } from "../errors.ts";
import { MAX_GUARDED_ATTEMPTS } from "../limits.ts";
import { connectOvsdb } from "../ovsdb/connection.ts";
import type { OvsdbConnection, OvsdbOptions } from "../ovsdb/connection.ts";
import { setOf, uuidOf } from "../ovsdb/notation.ts";
import { selectRows, updateRows, waitForRows } from "../ovsdb/operations.ts";
import type { Operation, Values } from "../ovsdb/operations.ts";
import { isGuardFailure, rowsOf } from "../ovsdb/results.ts";
import { columnsOf, readPortRow, readQosRow } from "../rows/tables.ts";
import type { PortRow, QosRow } from "../rows/tables.ts";
import { applyChange } from "./apply.ts";
import type { ApplyOptions } from "./apply.ts";
import { guardQos, queueDeletes, queueInserts } from "./queues.ts";
import type { PortQueues } from "./queues.ts";
import { openVSwitchDatabase, portNamesOf, readTopology } from "./topology.ts";
import type { SwitchTopology } from "./topology.ts";
import { columnsFor, trunksWith, trunksWithout } from "./vlans.ts";
import type { PortVlans, TrunkChange } from "./vlans.ts";

export interface TrunkResult {
  readonly changed: boolean;
  readonly trunks: readonly number[];
}

export interface GuardedOptions extends ApplyOptions {
  /** Checks the current row. If it returns false, the change is rejected with `ovsdb.conflict`. */
  readonly onlyIf?: (port: Pick<PortRow, "vlanMode" | "tag" | "trunks">) => boolean;
}

interface PortContext {
  readonly port: PortRow;
  readonly ports: readonly PortRow[];
  readonly qosRows: readonly QosRow[];
}

export async function connectSwitch(address: string, options: OvsdbOptions = {}): Promise<VirtualSwitchClient> {
  return new VirtualSwitchClient(await connectOvsdb(address, options));
}

export class VirtualSwitchClient {
  readonly connection: OvsdbConnection;

  constructor(connection: OvsdbConnection) {
    this.connection = connection;
  }

  async readTopology(signal?: AbortSignal): Promise<SwitchTopology> {
    return readTopology(this.connection, signal);
  }

  /** Maps OpenFlow port numbers to port names. `connectControl` uses this method for its MAC table. */
  async readPortNames(bridge: string, signal?: AbortSignal): Promise<ReadonlyMap<number, string>> {
    return portNamesOf(await this.readTopology(signal), bridge);
  }

  /** Replaces the VLANs of a port. `{ tag }` is an access port, `{ trunks }` a trunk, `{}` a trunk with all VLANs. */
  async setPortVlans(portName: string, vlans: PortVlans, options: GuardedOptions = {}): Promise<void> {
    const wanted = columnsFor(vlans);
    await this.#changePort(portName, options, ({ port }) => {
      if (options.onlyIf?.(port) === false) {
        const details = { port: portName, address: this.connection.address };
        throw new OvsdbError("ovsdb.conflict", `Port ${portName} has changed since it was read.`, { details });
      }
      return [guardVlans(port), updatePort(port, vlanColumns(wanted))];
    });
  }

  /** Does nothing if the trunk already carries the VLAN, for example because it carries all VLANs. */
  async addTrunkVlan(portName: string, vlan: number, options: ApplyOptions = {}): Promise<TrunkResult> {
    return this.#changeTrunk(portName, options, (port) => trunksWith(port, vlan));
  }

  /** Rejects the last VLAN of a trunk, because an empty list means all VLANs. */
  async removeTrunkVlan(portName: string, vlan: number, options: ApplyOptions = {}): Promise<TrunkResult> {
    return this.#changeTrunk(portName, options, (port) => trunksWithout(port, vlan));
  }

  async createQueues(portName: string, settings: PortQueues, options: ApplyOptions = {}): Promise<void> {
    await this.#changePort(portName, options, ({ port, ports, qosRows }) => [
      guardQos(port),
      ...queueDeletes(port, ports, qosRows),
      ...queueInserts(port, settings),
    ]);
  }

  async destroyQueues(portName: string, options: ApplyOptions = {}): Promise<void> {
    await this.#changePort(portName, options, ({ port, ports, qosRows }) =>
      port.qos === undefined ? [] : [guardQos(port), ...queueDeletes(port, ports, qosRows)],
    );
  }

  async close(): Promise<void> {
    await this.connection.close();
  }

  async #changeTrunk(
    portName: string,
    options: ApplyOptions,
    decide: (port: PortRow) => TrunkChange,
  ): Promise<TrunkResult> {
    let result: TrunkResult = { changed: false, trunks: [] };
    await this.#changePort(portName, options, ({ port }) => {
      const change = decide(port);
      if (change.kind === "unchanged") {
        result = { changed: false, trunks: port.trunks };
        return [];
      }
      result = { changed: true, trunks: change.trunks };
      return [guardVlans(port), updatePort(port, { trunks: setOf(change.trunks) })];
    });
    return result;
  }

  /**
   * Reads the port, creates the operations, and commits them if the port is unchanged. Repeats this after a conflict.
   */
  async #changePort(
    portName: string,
    options: ApplyOptions,
    decide: (context: PortContext) => readonly Operation[],
  ): Promise<void> {
    for (let attempt = 1; attempt <= MAX_GUARDED_ATTEMPTS; attempt++) {
      const operations = decide(await this.#readPort(portName, options.signal));
      if (operations.length === 0) return;
      try {
        await applyChange(this.connection, operations, options);
        return;
      } catch (error) {
        if (!isGuardFailure(error)) throw error;
      }
    }
    throw new OvsdbError(
      "ovsdb.conflict",
      `Port ${portName} was changed by other clients ${MAX_GUARDED_ATTEMPTS} times in a row.`,
      {
        details: { port: portName, address: this.connection.address },
      },
    );
  }

  async #readPort(portName: string, signal: AbortSignal | undefined): Promise<PortContext> {
    const results = await this.connection.transact(
      openVSwitchDatabase,
      [selectRows("Port", [], columnsOf.Port), selectRows("QoS", [], columnsOf.QoS)],
      signal === undefined ? {} : { signal },
    );
    const ports = rowsOf(results, 0).map(readPortRow);
    const port = ports.find((candidate) => candidate.name === portName);
    if (port === undefined) {
      throw new OvsdbError(
        "ovsdb.not-found",
        `There is no port ${portName} on the switch at ${this.connection.address}.`,
        {
          details: { port: portName, address: this.connection.address },
        },
      );
    }
    return { port, ports, qosRows: rowsOf(results, 1).map(readQosRow) };
  }
}

function guardVlans(port: PortRow): Operation {
  return waitForRows("Port", [["_uuid", "==", uuidOf(port.uuid)]], [vlanColumns(port)], { timeoutMs: 0 });
}

function updatePort(port: PortRow, columns: Values): Operation {
  return updateRows("Port", [["_uuid", "==", uuidOf(port.uuid)]], columns);
}

function vlanColumns(vlans: Pick<PortRow, "tag" | "trunks" | "vlanMode">): Values {
  return {
    tag: setOf(vlans.tag === undefined ? [] : [vlans.tag]),
    trunks: setOf(vlans.trunks),
    vlan_mode: setOf(vlans.vlanMode === undefined ? [] : [vlans.vlanMode]),
  };
}
