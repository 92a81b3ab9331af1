/**
 * Client for the control socket of ovs-vswitchd, which ovs-appctl uses (unixctl, lib/unixctl.c): JSON-RPC 1.0 with the
 * command as method, its arguments as strings, and text as result. The learned MAC addresses are only available here,
 * not in the database.
 */
import { OvsdbError } from "../errors.ts";
import { dial } from "../rpc/dial.ts";
import { RpcConnection } from "../rpc/connection.ts";
import type { CallOptions } from "../rpc/connection.ts";
import { parseMacTable } from "./mac-table.ts";
import type { MacTableEntry } from "./mac-table.ts";

/** Maps OpenFlow port numbers to names. VirtualSwitchClient implements this interface. */
export interface PortNamer {
  readPortNames(bridge: string, signal?: AbortSignal): Promise<ReadonlyMap<number, string>>;
}

export interface ControlOptions {
  readonly signal?: AbortSignal;
  readonly connectTimeoutMs?: number;
  readonly callTimeoutMs?: number;
  readonly portNamer?: PortNamer;
}

/** @param address `unix:/run/openvswitch/ovs-vswitchd.PID.ctl`, or the socket from the option `--unixctl` */
export async function connectControl(address: string, options: ControlOptions = {}): Promise<OvsControl> {
  const socket = await dial(address, options);
  // unixctl has no echo command, so a hanging daemon is only detected when a call times out.
  const { callTimeoutMs } = options;
  const rpc = new RpcConnection(socket, address, callTimeoutMs === undefined ? {} : { callTimeoutMs });
  return new OvsControl(rpc, options.portNamer);
}

export class OvsControl {
  readonly #rpc: RpcConnection;
  readonly #portNamer: PortNamer | undefined;

  constructor(rpc: RpcConnection, portNamer?: PortNamer) {
    this.#rpc = rpc;
    this.#portNamer = portNamer;
  }

  /** Resolves with the reason when the connection has ended. Never rejects. */
  get closed(): Promise<OvsdbError> {
    return this.#rpc.closed;
  }

  /** Runs a command of ovs-appctl(8), for example `run("fdb/show", ["br0"])`. */
  async run(command: string, args: readonly string[] = [], options: CallOptions = {}): Promise<string> {
    const reply = await this.#rpc.call(command, args, options);
    if (typeof reply === "string") return reply;
    throw new OvsdbError("ovsdb.protocol", `The answer to ${command} is not text.`, { details: { command } });
  }

  /** Learned MAC addresses, in the order of the daemon: the most recent last. */
  async macTable(bridge: string, signal?: AbortSignal): Promise<readonly MacTableEntry[]> {
    const names = await this.#portNamer?.readPortNames(bridge, signal);
    return parseMacTable(await this.run("fdb/show", [bridge], signal === undefined ? {} : { signal }), names);
  }

  async close(): Promise<void> {
    await this.#rpc.close();
  }
}
