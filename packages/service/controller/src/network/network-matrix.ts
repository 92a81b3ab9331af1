/** Builds the matrix of hosts and networks from the last tests and the current fabric. Pure. */
import type { Fabric } from "@trunkline/fabric";
import { cellState, migrationNetworkId, notTested, usedNetworks } from "@trunkline/migration";
import type { CellState, PlacedVm } from "@trunkline/migration";
import { listText } from "@trunkline/model";
import type { HostName, Inventory, MatrixCell, MatrixRow, NetworkMatrix, Snapshot } from "@trunkline/model";
import { RuleIndex } from "@trunkline/scheduler";
import type { Knowledge } from "../knowledge/knowledge.ts";
import { controllerLimits } from "../limits.ts";

export interface MatrixSources {
  readonly knowledge: Knowledge;
  readonly inventory: Inventory;
  readonly fabric: Fabric;
  readonly snapshot: Snapshot;
  readonly hosts: readonly HostName[];
  readonly vms: readonly PlacedVm[];
}

export function networkMatrix({ knowledge, inventory, fabric, snapshot, hosts, vms }: MatrixSources): NetworkMatrix {
  const { bridges } = knowledge;
  const isWatched = inventory.hosts.length <= controllerLimits.watchedHosts;
  const rules = new RuleIndex(snapshot, []);
  const down = new Set(snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "unreachable" ? [name] : [])));
  const cellOf = (
    host: HostName,
    { state, message, fix, testedAt }: CellState,
    users: readonly PlacedVm[],
  ): MatrixCell => {
    if (down.has(host)) return { host, state: "unknown", message: `${host} does not answer`, vms: [] };
    const affected =
      state === "missing" ? users.filter((user) => user.host === host || !rules.keepsOff(user.vm.id, host)) : [];
    return { host, state, message, fix, testedAt, vms: namesOf(affected) };
  };
  const rows = usedNetworks(vms, bridges, inventory).map((network): MatrixRow => {
    const { id, label, users } = network;
    const cells = hosts.map((host) => {
      const cell = cellOf(
        host,
        cellState({ fabric, bridges, network, host, test: knowledge.networkTest(host, id) }),
        users,
      );
      const there = cell.state === "missing" ? users.filter((user) => user.host === host) : [];
      if (there.length === 0) return cell;
      const isTestDue =
        isWatched && cell.testedAt !== undefined && there.every((user) => knowledge.hasArrivedSinceTest(user));
      return isTestDue
        ? {
            ...cell,
            message: `a new test follows within seconds; the result before ${listText(namesOf(there))} arrived was: ${cell.message}`,
          }
        : { ...cell, cutOff: namesOf(there) };
    });
    return { id, label, vms: namesOf(users), cells };
  });
  const cells = hosts.map((host) => cellOf(host, knowledge.networkTest(host, migrationNetworkId) ?? notTested, vms));
  return {
    hosts,
    networks: [...rows, { id: migrationNetworkId, label: "migration network", vms: [], cells }],
    readiness: hosts.flatMap((host) => {
      const found = down.has(host) ? undefined : knowledge.readiness.get(host);
      return found === undefined ? [] : [{ host, testedAt: found.testedAt, checks: found.checks }];
    }),
  };
}

const namesOf = (users: readonly PlacedVm[]): readonly string[] => users.map(({ vm }) => vm.name).toSorted();
