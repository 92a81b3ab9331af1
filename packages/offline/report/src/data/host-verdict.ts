/** Puts the state of a NIC on a host into the words of a cell of the matrix. */
import { doubtText, endName, faultText, indexFabric, isActive, listed, nicState, vlansAfter } from "@trunkline/fabric";
import type { FabricIndex, Nic, Port } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import type { SettingFinding } from "../settings/setting-finding.ts";
import { unreadText } from "./unread-lines.ts";
import type { LineFinder } from "./unread-lines.ts";

export interface HostVerdict {
  /** "standby": the NIC works until its host fails over to a standby uplink. */
  readonly state: "ok" | "cut" | "standby" | "unknown";
  readonly why?: string;
  /** First subject of the finding about the cause. */
  readonly subject?: string;
  /** The setting that closes a port on the path. */
  readonly setting?: SettingFinding;
}

export type Network = Pick<Nic, "segment" | "network" | "attachment"> & { readonly peer?: string | undefined };
export type HostJudge = (network: Network, host: string) => HostVerdict;

const ok: HostVerdict = { state: "ok" };

/** A NIC that the fabric connects is judged again without the ports that a setting closes. */
export function hostJudge(index: FabricIndex, settings: readonly SettingFinding[], findLine: LineFinder): HostJudge {
  const closers = new Map(
    settings.flatMap((setting) => setting.closes?.ports.map((end) => [endName(end), setting] as const) ?? []),
  );
  const closed = closers.size === 0 ? undefined : withClosedPorts(index, closers);
  const verdicts = new Map<string, HostVerdict>();
  return (nic, host) =>
    remembered(
      verdicts,
      [nic.segment, nic.network, nic.attachment?.bridge, nic.attachment?.vlan, nic.peer, host].join("\n"),
      () => {
        const described = hostVerdict(index, nic, host, findLine);
        if (closed === undefined || described.state === "cut") return described;
        const { state, subject = "" } = hostVerdict(closed, nic, host, findLine);
        const setting = closers.get(subject) ?? settings.find(({ subjects }) => subjects[0] === subject);
        return setting === undefined
          ? described
          : { state, why: setting.message, subject: setting.subjects[0], setting };
      },
    );
}

function withClosedPorts({ fabric }: FabricIndex, closers: ReadonlyMap<string, SettingFinding>): FabricIndex {
  const closedPort = (device: string, port: Port): Port => {
    const closes = closers.get(`${device}/${port.name}`)?.closes;
    if (closes === undefined) return port;
    const { vlans = listed("all") } = closes;
    const before =
      port.vlans.kind === "access" ? { kind: "trunk" as const, trunks: [], native: port.vlans.tag } : port.vlans;
    return { ...port, vlans: vlansAfter({ kind: "remove-vlans", port: { device, port: port.name }, vlans, before }) };
  };
  return indexFabric({
    ...fabric,
    devices: fabric.devices.map((device) => ({
      ...device,
      ports: device.ports.map((port) => closedPort(device.name, port)),
    })),
  });
}

function hostVerdict(index: FabricIndex, nic: Network, host: string, findLine: LineFinder): HostVerdict {
  const state = nicState(index, { nic, vlan: nic.segment, peer: nic.peer }, host);
  const { faults, doubts, portGroupProblem } = state;
  if (portGroupProblem !== undefined) return { state: "cut", why: portGroupProblem, subject: nic.network };
  const [doubt] = doubts;
  const fault = faults.find(isActive) ?? (doubt === undefined ? faults[0] : undefined);
  if (fault !== undefined) {
    const { problem, subject } = faultText(index, fault);
    return { state: fault.isStandby ? "standby" : "cut", why: problem, subject };
  }
  if (doubt === undefined) {
    const line = findLine(nic.segment, state);
    return line === undefined ? ok : { state: "unknown", why: unreadText(line) };
  }
  const { why, subject } =
    index.linksOf(host).length === 0 ? { why: "the cables of the host are unknown" } : doubtText(index, doubt);
  return { state: "unknown", why, subject };
}
