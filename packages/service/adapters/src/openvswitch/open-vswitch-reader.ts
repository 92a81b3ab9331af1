import { listed, pvidOf } from "@trunkline/fabric";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { PhysicalPort, SwitchAnswer, SwitchVlan } from "@trunkline/model";
import { connectSwitch } from "@trunkline/ovsdb";
import type { SwitchPort } from "@trunkline/ovsdb";
import type { SwitchReader } from "@trunkline/ports";
import { countersOf, vlansOf } from "./virtual-switch.ts";
import { adapterLimits } from "../limits.ts";
import { sharedLimits } from "@trunkline/ports";

/** @param address `ovsdb` value of the inventory: `unix:PATH`, `tcp:HOST:PORT`. */
export function openVSwitchReader(address: string): SwitchReader {
  return {
    address,
    read: async (signal) => {
      signal.throwIfAborted();
      try {
        const database = await connectSwitch(address, {
          signal,
          connectTimeoutMs: adapterLimits.connectMs,
          callTimeoutMs: sharedLimits.questionMs,
        });
        try {
          const { bridges } = await database.readTopology(signal);
          return answerOf(bridges.flatMap(({ name, ports }) => ports.filter((port) => port.name !== name)));
        } finally {
          await database.close();
        }
      } catch (error) {
        signal.throwIfAborted();
        throw new TrunklineError("switch.silent", `the database at ${address} does not answer: ${messageOf(error)}`, {
          hint: "Find the address of ovsdb-server with ovs-vsctl get-manager, or use its socket db.sock",
          cause: error,
        });
      }
    },
  };
}

function answerOf(ports: readonly SwitchPort[]): SwitchAnswer {
  return {
    name: "",
    chassis: [],
    reading: {
      device: { sysObjectId: "", vendorGuess: "Open vSwitch" },
      sources: { vlans: "Port", macs: null },
      ports: ports.flatMap(portsOf),
      vlans: vlanListsOf(ports),
      macs: [],
      neighbours: [],
      counters: ports.flatMap(countersOf),
    },
    heard: [],
    remarks: [
      {
        message: "MAC addresses are unknown, because the database does not contain them",
        fix: "list them on the machine of the switch: ovs-appctl fdb/show BRIDGE",
      },
    ],
  };
}

function portsOf({ name, interfaces, ...port }: SwitchPort): readonly PhysicalPort[] {
  const vlans = vlansOf(port);
  const pvid = pvidOf(vlans);
  const isBond = interfaces.length > 1;
  const members = interfaces.map((row): PhysicalPort => ({
    ifIndex: row.ofport ?? 0,
    name: isBond ? row.name : name,
    ...(row.adminState !== undefined && { admin: row.adminState }),
    ...(row.linkState !== undefined && { oper: row.linkState }),
    ...(row.linkSpeedBps !== undefined && row.linkSpeedBps > 0 && { speedBps: row.linkSpeedBps }),
    ...(row.mtu !== undefined && { mtu: row.mtu }),
    ...(isBond && { lag: name }),
    ...(!isBond && pvid !== undefined && { pvid }),
    ...(vlans.kind === "unknown" && { vlansUnread: true }),
  }));
  return isBond ? [{ ifIndex: 0, name, ...(pvid !== undefined && { pvid }) }, ...members] : members;
}

function vlanListsOf(ports: readonly SwitchPort[]): readonly SwitchVlan[] {
  const found = new Map<number, { readonly tagged: string[]; readonly untagged: string[] }>();
  const add = (id: number, how: "tagged" | "untagged", port: string): void => {
    const lists = found.get(id) ?? { tagged: [], untagged: [] };
    found.set(id, lists);
    lists[how].push(port);
  };
  for (const port of ports) {
    const vlans = vlansOf(port);
    if (vlans.kind === "access") add(vlans.tag, "untagged", port.name);
    if (vlans.kind !== "trunk") continue;
    const { native, isNativeTagged } = vlans;
    for (const id of listed(vlans.trunks)) if (id !== native) add(id, "tagged", port.name);
    if (native !== undefined) add(native, isNativeTagged === true ? "tagged" : "untagged", port.name);
  }
  return [...found].toSorted(([left], [right]) => left - right).map(([id, lists]) => ({ id, name: "", ...lists }));
}
