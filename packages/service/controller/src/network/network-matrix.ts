/** Builds the matrix of hosts and networks from the record, after the current fabric has been added to it. */
import type { Fabric } from "@trunkline/fabric";
import { cellState, migrationNetworkId, notTested, portsObservation, usedNetworks } from "@trunkline/migration";
import type { CellState, NetworkUser, NodeTests, Observation, PlacedVm, TestedNetwork } from "@trunkline/migration";
import { listText } from "@trunkline/model";
import type { HostName, Inventory, MatrixCell, MatrixRow, NetworkMatrix, Snapshot } from "@trunkline/model";
import { RuleIndex } from "@trunkline/scheduler";
import type { Knowledge } from "../knowledge/knowledge.ts";

export interface MatrixSources {
  readonly knowledge: Knowledge;
  readonly inventory: Inventory;
  readonly fabric: Fabric;
  /** The start of the fabric's reading, and the devices that did not answer. */
  readonly readAt: string;
  readonly silent: ReadonlyMap<string, string>;
  readonly snapshot: Snapshot;
  readonly hosts: readonly HostName[];
  readonly vms: readonly PlacedVm[];
}

/** While a switch is silent, ports without an answer are doubt. Otherwise nothing describes them any more. */
export function recordPorts(
  { networks }: Knowledge,
  ports: readonly Observation[],
  silent: ReadonlyMap<string, string>,
): void {
  networks.add(ports.filter(({ state }) => state !== "unknown" || silent.size === 0));
}

export function networkMatrix(sources: MatrixSources): NetworkMatrix {
  const { knowledge, inventory, fabric, snapshot, hosts, vms } = sources;
  const { bridges, networks: record } = knowledge;
  const rules = new RuleIndex(snapshot, []);
  const down = new Set(snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "unreachable" ? [name] : [])));
  const unlessDown = (cell: MatrixCell): MatrixCell =>
    down.has(cell.host)
      ? { host: cell.host, state: "unknown", message: `${cell.host} does not answer`, vms: [] }
      : cell;
  const read = usedNetworks(vms, bridges, inventory).map((network) => ({
    network,
    ports: hosts.map((host) => portsObservation({ fabric, bridges, network, host }, sources.readAt)),
  }));
  recordPorts(
    knowledge,
    read.flatMap(({ ports }) => ports.filter(({ host }) => !down.has(host))),
    sources.silent,
  );
  const rows = read.map(({ network, ports }): MatrixRow => {
    const { id, label, users, mtu: bytes } = network;
    const cells = hosts.map((host, at) => {
      const found = record.reach(id, host, { bytes });
      const state = cellState({ fabric, bridges, network, host }, ports[at], found);
      return unlessDown(cellOf({ ...sources, rules }, network, host, state, state === found ? found : undefined));
    });
    return { id, label, vms: namesOf(users), cells };
  });
  const cells = hosts.map((host) => {
    const { state, message, fix, testedAt } = record.reach(migrationNetworkId, host) ?? notTested;
    const affected = state === "missing" ? vms.filter((user) => mayRunOn(rules, user, host)) : [];
    return unlessDown({ host, state, message, fix, testedAt, vms: namesOf(affected) });
  });
  return {
    hosts,
    networks: [...rows, { id: migrationNetworkId, label: "migration network", vms: [], cells }],
    readiness: hosts.flatMap((host) => {
      const found = down.has(host) ? undefined : knowledge.hostChecks.get(host);
      return found === undefined ? [] : [{ host, ...found }];
    }),
  };
}

/** The nodes of one cluster of Proxmox VE. */
export interface NodeSources {
  readonly manager: string;
  readonly hosts: readonly HostName[];
  readonly networks: readonly TestedNetwork[];
  readonly tests: NodeTests;
}

/** Adds the columns and rows of the nodes. @param snapshot has the rules of the managers. */
export function withNodes(
  own: NetworkMatrix | undefined,
  clusters: readonly NodeSources[],
  { knowledge, snapshot }: Pick<MatrixSources, "knowledge" | "snapshot">,
): NetworkMatrix | undefined {
  if (clusters.length === 0) return own;
  const rules = new RuleIndex(snapshot, []);
  const ofNodes = clusters.flatMap(({ manager, hosts, networks, tests }) =>
    networks.map((network): MatrixRow => {
      const { id, label, users } = network;
      const cells = hosts.map((host) =>
        cellOf({ knowledge, hosts, rules }, network, host, tests(id, host, host), knowledge.networks.reach(id, host)),
      );
      return { id, label, manager, vms: namesOf(users), cells };
    }),
  );
  const hosts = [...(own?.hosts ?? []), ...clusters.flatMap((cluster) => cluster.hosts)];
  const networks = [...(own?.networks ?? []), ...ofNodes].map((row) => {
    const cells = new Map(row.cells.map((cell) => [cell.host, cell]));
    return { ...row, cells: hosts.map((host) => cells.get(host) ?? foreignCell(host)) };
  });
  return { hosts, networks, readiness: own?.readiness ?? [] };
}

const foreignCell = (host: HostName): MatrixCell => ({
  host,
  state: "unknown",
  message: `${host} is in another cluster`,
  vms: [],
  isUnneeded: true,
  isOtherCluster: true,
});

/** @param found absent if the state comes from the current fabric. */
function cellOf(
  { knowledge, hosts, rules }: Pick<MatrixSources, "knowledge" | "hosts"> & { readonly rules: RuleIndex },
  { id, users }: TestedNetwork,
  host: HostName,
  { state, message, fix, testedAt }: CellState,
  found: Observation | undefined,
): MatrixCell {
  const cell = { host, state, message, fix, testedAt, vms: [] };
  if (state === "ok") return cell;
  const mayLeave = (user: NetworkUser, others: readonly HostName[]): boolean =>
    others.some((other) => other !== host && mayRunOn(rules, user, other));
  if (state === "unknown") {
    const isNeeded = users.some((user) => (user.host === host ? mayLeave(user, hosts) : mayRunOn(rules, user, host)));
    return isNeeded ? cell : { ...cell, isUnneeded: true };
  }
  const { peers = [], bytes, hasWorked = false } = found ?? {};
  // Hosts that have never exchanged frames may have different networks of one name.
  const isAffected = (user: NetworkUser): boolean => {
    if (!mayRunOn(rules, user, host) || !user.vm.nics.some(({ mtu = 0 }) => mtu >= (bytes ?? 0))) return false;
    if (peers.length === 0) return true;
    if (user.host === host) return hasWorked || mayLeave(user, peers);
    return knowledge.networks.reach(id, host, { from: user.host, bytes })?.state === "missing";
  };
  const affected = users.filter(isAffected);
  const missing = { ...cell, vms: namesOf(affected), ...(bytes !== undefined && { mtu: bytes }) };
  const there = affected.filter((user) => user.host === host);
  // The packets of one VM do not show on which side the fault lies.
  if (there.length === 0 || bytes !== undefined || (found?.by === "vm" && found.isCertain !== true)) return missing;
  if (testedAt === undefined || !there.every((user) => knowledge.hasArrivedSinceTest(user)))
    return { ...missing, cutOff: namesOf(there) };
  const before = `the result before ${listText(namesOf(there))} arrived was: ${message}`;
  return { ...missing, message: `a new test follows within seconds; ${before}` };
}

const mayRunOn = (rules: RuleIndex, { vm, host: own }: NetworkUser, host: HostName): boolean =>
  own === host || !rules.keepsOff(vm.id, host);

const namesOf = (users: readonly NetworkUser[]): readonly string[] => users.map(({ vm }) => vm.name).toSorted();
