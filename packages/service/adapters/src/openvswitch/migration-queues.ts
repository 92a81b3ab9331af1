/**
 * Limits migration traffic on a host's uplinks, so that it yields to all other traffic. Open vSwitch creates two HTB
 * classes: the default queue has a guaranteed share of 90 % and the higher priority, the migration queue 5 % and unused
 * bandwidth.
 *
 * The port's QoS row lists the migrations that use the queues. The last one deletes the row. Ports with other QoS
 * settings are not changed. Queues of a dead process are found by its migration's ID.
 *
 * With the kernel datapath, an OpenFlow action selects the class. The userspace datapath (netdev) ignores this action,
 * so a filter on the VLAN tag is used there.
 */
import { connectOpenFlow } from "@trunkline/openflow";
import type { OpenFlowConnection } from "@trunkline/openflow";
import { applyChange, connectSwitch, isGuardFailure, mapOf, mutateRows, uuidOf, waitForRows } from "@trunkline/ovsdb";
import type { SwitchBridge, SwitchPort, SwitchQos, VirtualSwitchClient } from "@trunkline/ovsdb";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { HostName, InventoryHost, InventoryLink, MoveId } from "@trunkline/model";
import type { AddedQueues, World } from "@trunkline/ports";
import { bridgeOf, portNumber } from "./handover-tunnel.ts";
import { adapterLimits } from "../limits.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { sharedLimits } from "@trunkline/ports";

export interface QueuedHost {
  readonly host: InventoryHost;
  readonly links: readonly InventoryLink[];
  readonly shell: HostShell | undefined;
}

interface Uplink {
  readonly port: string;
  readonly capacityBps: number;
}

/** Remembers migrations whose queues could not be removed. The next migration from the same host removes them. */
export function migrationQueues(endOf: (host: HostName) => QueuedHost): Pick<World, "addQueues" | "removeQueues"> {
  const left = new Map<HostName, readonly MoveId[]>();
  const clear = async (name: HostName, ...moves: readonly MoveId[]): Promise<void> => {
    const owed = [...(left.get(name) ?? []), ...moves];
    left.delete(name);
    for (const move of owed)
      if (!(await clearMigrationQueues(endOf(name), move))) left.set(name, [...(left.get(name) ?? []), move]);
  };
  return {
    addQueues: async (name, move, signal) => {
      await clear(name);
      return await addMigrationQueues(endOf(name), move, signal);
    },
    removeQueues: async (name, move) => {
      await clear(name, move);
    },
  };
}

async function addMigrationQueues(end: QueuedHost, move: MoveId, signal: AbortSignal): Promise<AddedQueues> {
  const { host } = end;
  const none = (...problems: readonly string[]): AddedQueues => ({ ports: [], problems });
  if (host.migration?.queue !== true) return none();
  if (host.virtualSwitch === undefined) return none(`the inventory has no virtual switch for ${host.name}`);
  const uplinks = uplinksOf(end);
  if (uplinks.length === 0) return none(`the inventory has no link of ${host.name} with a capacity`);
  try {
    return await withSwitch(host.virtualSwitch.ovsdb, async (database) => {
      const [ports, problems]: [string[], string[]] = [[], []];
      for (const uplink of uplinks)
        try {
          await layOn(database, end, uplink, move, signal);
          ports.push(uplink.port);
        } catch (error) {
          await leave(database, uplink.port, move).catch(() => undefined);
          problems.push(`${host.name}/${uplink.port}: ${messageOf(error)}`);
        }
      return { ports, problems };
    });
  } catch (error) {
    return none(`${host.name}: ${messageOf(error)}`);
  }
}

async function clearMigrationQueues(end: QueuedHost, move: MoveId): Promise<boolean> {
  const { host } = end;
  if (host.migration?.queue !== true || host.virtualSwitch === undefined) return true;
  const { ovsdb, openflow } = host.virtualSwitch;
  try {
    await withSwitch(ovsdb, async (database) => {
      const left = await Promise.all(uplinksOf(end).map(async ({ port }) => await leave(database, port, move)));
      if (left.includes("shared") || openflow === undefined) return;
      await withFlows(openflow, async (flows) => {
        await flows.deleteFlows({ cookie: steeringCookie });
      });
    });
    return true;
  } catch {
    // The queues remain, but limit traffic only if the link is full.
    return false;
  }
}

const uplinksOf = ({ host, links }: QueuedHost): readonly Uplink[] =>
  links.flatMap(({ a, b, capacityBps }) =>
    [a, b].flatMap(({ device, port }) =>
      device === host.name && capacityBps !== undefined ? [{ port, capacityBps }] : [],
    ),
  );

async function withSwitch<T>(address: string, work: (database: VirtualSwitchClient) => Promise<T>): Promise<T> {
  const database = await connectSwitch(address, timeouts);
  try {
    return await work(database);
  } finally {
    await database.close();
  }
}

async function withFlows(address: string, work: (flows: OpenFlowConnection) => Promise<void>): Promise<void> {
  const flows = await connectOpenFlow(address, timeouts);
  try {
    await work(flows);
  } finally {
    await flows.close();
  }
}

async function layOn(
  database: VirtualSwitchClient,
  { host, shell }: QueuedHost,
  { port, capacityBps }: Uplink,
  move: MoveId,
  signal: AbortSignal,
): Promise<void> {
  const { migration, virtualSwitch } = host;
  const bridge = await bridgeOf(database, virtualSwitch?.bridge ?? "", signal);
  const { qos } = portOf(bridge, port);
  if (qos !== undefined && !isOurs(qos)) throw failed("the port already has other queues, which were not changed");
  if (qos !== undefined) {
    await changeUsers(database, qos, [["external_ids", "insert", mapOf({ [keyOf(move)]: "" })]], signal);
    return;
  }
  const steer = steering(bridge, migration, shell, virtualSwitch?.openflow);
  const burstBits = capacityBps * burstS;
  await database.createQueues(
    port,
    {
      type: "linux-htb",
      maxRateBps: capacityBps,
      queues: [
        { number: 0, minRateBps: capacityBps * othersShare, maxRateBps: capacityBps, burstBits, priority: 0 },
        {
          number: migrationQueue,
          minRateBps: capacityBps * leastShare,
          maxRateBps: capacityBps,
          burstBits,
          priority: 7,
        },
      ],
      externalIds: { [keyOf(move)]: "" },
    },
    { signal },
  );
  await steer(port, signal);
  if (shell !== undefined) await widenRoot(shell, port, capacityBps, signal);
}

/**
 * Increases the burst size of the HTB root class. Open vSwitch allows one packet, so the link idles when the kernel's
 * timer is late (tc-htb(8), burst). On a 100 Mbit/s uplink, migrations took 1.3 to 1.5 times the minimum without this
 * change and 1.1 to 1.2 times with it (bench gentle).
 */
async function widenRoot(shell: HostShell, port: string, capacityBps: number, signal: AbortSignal): Promise<void> {
  const rate = `${Math.round(capacityBps)}bit`;
  const burst = String(Math.round((capacityBps * burstS) / 8));
  const shape = ["rate", rate, "ceil", rate, "burst", burst, "cburst", burst];
  const command = ["tc", "class", "change", "dev", port, "parent", "1:", "classid", "1:fffe", "htb", ...shape];
  await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
}

/** Chooses the method before any change, because a queue without traffic has no use. */
function steering(
  bridge: SwitchBridge,
  migration: InventoryHost["migration"],
  shell: HostShell | undefined,
  openflow: string | undefined,
): (port: string, signal: AbortSignal) => Promise<void> {
  if (bridge.datapathType === "netdev") {
    const vlan = migration?.vlan;
    if (vlan === undefined || shell === undefined)
      throw failed("queues on this host need migration.vlan and shell in the inventory");
    return async (port, signal) => {
      const tagged = ["match", "u16", "0x8100", "0xffff", "at", "-6"];
      const inVlan = ["match", "u16", String(vlan), "0x0fff", "at", "-4"];
      // Open vSwitch names the class of queue n 1:(n+1).
      const filter = ["protocol", "all", "u32", ...tagged, ...inVlan, "flowid", `1:${migrationQueue + 1}`];
      const command = ["tc", "filter", "add", "dev", port, "parent", "1:", ...filter];
      const { status, stderr } = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
      if (status !== 0) throw failed(stderr.trim());
    };
  }
  const migrationInterface = migration?.port;
  if (migrationInterface === undefined || openflow === undefined)
    throw failed("queues on this host need migration.port and virtualSwitch.openflow in the inventory");
  const flow = {
    cookie: steeringCookie,
    priority: 1,
    match: { inPort: portNumber(bridge, migrationInterface) },
    actions: [{ kind: "set-queue", queue: migrationQueue } as const, { kind: "normal" } as const],
  };
  return async (_port, signal) => {
    await withFlows(openflow, async (flows) => {
      await flows.addFlows([flow], { signal });
    });
  };
}

async function leave(database: VirtualSwitchClient, port: string, move: MoveId): Promise<"gone" | "shared"> {
  const { bridges } = await database.readTopology();
  const qos = bridges.flatMap(({ ports }) => ports).find(({ name }) => name === port)?.qos;
  if (qos === undefined || !isOurs(qos)) return "gone";
  const users = usersOf(qos);
  if (users.some((key) => key !== keyOf(move))) {
    if (users.includes(keyOf(move)))
      await changeUsers(database, qos, [["external_ids", "delete", mapOf({ [keyOf(move)]: "" })]]);
    return "shared";
  }
  await database.destroyQueues(port);
  return "gone";
}

async function changeUsers(
  database: VirtualSwitchClient,
  qos: SwitchQos,
  change: Parameters<typeof mutateRows>[2],
  signal?: AbortSignal,
): Promise<void> {
  const row = [["_uuid", "==", uuidOf(qos.uuid)]] as const;
  const isThere = waitForRows("QoS", row, [{ type: qos.type }], { timeoutMs: 0 });
  try {
    await applyChange(
      database.connection,
      [isThere, mutateRows("QoS", row, change)],
      signal === undefined ? {} : { signal },
    );
  } catch (error) {
    throw isGuardFailure(error) ? failed("the queues of the port were removed in the meantime") : error;
  }
}

function portOf(bridge: SwitchBridge, name: string): SwitchPort {
  const port = bridge.ports.find((candidate) => candidate.name === name);
  if (port === undefined) throw failed(`${bridge.name} has no port ${name}`);
  return port;
}

const failed = (why: string): TrunklineError => new TrunklineError("host.failed", why);
const keyOf = (move: MoveId): string => `${label}${move}`;
const usersOf = (qos: SwitchQos): readonly string[] =>
  Object.keys(qos.externalIds).filter((key) => key.startsWith(label));
const isOurs = (qos: SwitchQos): boolean => usersOf(qos).length > 0;

const label = "trunkline-move-";
const migrationQueue = 1;
/** Guaranteed shares of the uplink. Each queue can use the other's idle bandwidth. */
const othersShare = 0.9;
const leastShare = 0.05;
/** Burst size in seconds, longer than a typical timer delay. */
const burstS = 0.01;
/** Cookie of the flow that all migrations from the host share: "queues" in ASCII. */
const steeringCookie = 0x7175_6575_6573n;
const timeouts = { connectTimeoutMs: adapterLimits.connectMs, callTimeoutMs: sharedLimits.questionMs };
