/** Combines the packet test of a network on a host with the ports that were read. */
import { indexFabric, nicState, repairText } from "@trunkline/fabric";
import type { Fabric, FabricIndex } from "@trunkline/fabric";
import type { HostName, MatrixCell } from "@trunkline/model";
import type { HostNetworking } from "../checks/network/nic-facts.ts";
import { lackText } from "../checks/network/vlan-trunked.ts";
import { vlansOfNic } from "../checks/network/vlan-uplinks.ts";
import { isRouted } from "../checks/network/vlan-verdict.ts";
import type { Observation } from "./observations.ts";
import type { UsedNetwork } from "./used-networks.ts";
import { withArrivingNics } from "../renames/network-renames.ts";

type NicState = ReturnType<typeof nicState>;

export type CellState = Pick<MatrixCell, "state" | "message" | "fix" | "testedAt">;

export const notTested: CellState = { state: "unknown", message: "not tested yet", fix: "trunkline network check" };

export interface CellQuestion {
  readonly fabric: Fabric;
  readonly bridges: ReadonlyMap<HostName, HostNetworking>;
  readonly network: UsedNetwork;
  readonly host: HostName;
}

function portsOf({ fabric: read, bridges, network, host }: CellQuestion): NicState | undefined {
  const source = network.users[0]?.host ?? host;
  const [sourceNetworking, own] = [bridges.get(source), bridges.get(host)];
  const arrival = own && {
    vm: { nics: [network.nic] },
    target: host,
    sourceNetworking,
    targetNetworking: network.on(host, own),
  };
  const fabric = arrival === undefined ? read : withArrivingNics(read, arrival);
  const index = indexFabric(fabric);
  const [found] = vlansOfNic({ fabric, source, target: host, sourceNetworking }, network.nic);
  if (found?.vlan === undefined || index.device(host) === undefined) return undefined;
  return nicState(index, { nic: found.place, vlan: found.vlan }, host, source);
}

/** Returns what the ports on the way to the host say about the network. */
export function portsObservation(question: CellQuestion, testedAt: string): Observation {
  const { network, host, fabric } = question;
  const about = { network: network.id, host, by: "ports", peers: [], testedAt } as const;
  const read = portsOf(question);
  const fault = read && faultOf(indexFabric(fabric), read);
  if (fault !== undefined) return { ...about, ...fault, testedAt, doPortsLack: true };
  return read?.state === "connected"
    ? { ...about, state: "ok", message: `every port on the path to ${host} allows it` }
    : { ...about, state: "unknown", message: "" };
}

/** @param found the answer of the record, which contains `ports`. */
export function cellState(
  { fabric, network, host }: CellQuestion,
  ports: Observation | undefined,
  found: Observation | undefined,
): CellState {
  if (ports?.state === "missing") {
    const { message, fix } = ports;
    return found?.state === "ok"
      ? { state: "unknown", message: `${message}, but ${found.message}`, fix }
      : { state: "missing", message, fix };
  }
  const isApart = found?.state === "missing" && found.peers.length > 0;
  const tested: CellState =
    isApart && network.users.some((user) => isRouted(indexFabric(fabric), network.nic.vlans, user.host, host))
      ? { state: "unknown", message: "LISP connects the sites, and does not forward test frames" }
      : (found ?? notTested);
  return ports?.state === "ok" && tested.state === "unknown" ? { state: "ok", message: ports.message } : tested;
}

function faultOf(index: FabricIndex, { faults }: NicState): CellState | undefined {
  const fault = faults.find(({ isStandby }) => !isStandby);
  if (fault === undefined) return undefined;
  if (fault.kind !== "path") {
    const { problem, repair, advice } = fault;
    return { state: "missing", message: problem, fix: repair.length > 0 ? repairText(index, repair) : advice };
  }
  const { gaps, repair } = fault.reach;
  return {
    state: "missing",
    message: gaps.map((gap) => lackText(index, gap)).join("; "),
    fix: repairText(index, repair),
  };
}
