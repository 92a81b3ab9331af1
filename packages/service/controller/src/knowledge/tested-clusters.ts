/** Lists the Proxmox VE clusters that have an ssh login, and the results of the packet tests on their nodes. */
import { notTested } from "@trunkline/migration";
import type { NodeTests } from "@trunkline/migration";
import { isBefore } from "@trunkline/model";
import type { HostName, ManagerReading } from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { ManagedCluster, ManagedView, NodeLogins } from "@trunkline/ports";
import type { InformedWorld } from "./knowledge.ts";

export interface TestedCluster {
  readonly name: string;
  readonly reading: ManagerReading;
  readonly logins: NodeLogins;
}

export const testedCluster = ({ added, reading, logins }: ManagedCluster): TestedCluster | undefined =>
  reading && logins && { name: added.name, reading, logins };

export const testedClusters = (world: ManagedView): readonly TestedCluster[] =>
  world.managedClusters?.().flatMap((cluster) => testedCluster(cluster) ?? []) ?? [];

/** The status of the manager and one alarm give the reason. */
export const withoutLogin = (host: HostName): string => `Trunkline is not logged in to ${host}`;

/** @param since packets that passed earlier prove nothing. Losses count at any age. */
export function nodeTests({ knowledge, clock }: InformedWorld, { logins }: TestedCluster, since = ""): NodeTests {
  return (network, host, from) => {
    // A guest that is cut off only needs a node that reaches the others.
    const atSource = knowledge.networks.reach(network, from);
    const isRescue = atSource?.state === "missing" && atSource.isCertain === true;
    const found = knowledge.networks.reach(network, host, isRescue ? {} : { from });
    if (found?.state === "missing") return found;
    const absent = [host, from].find((one) => logins.statusOf(one).why !== null);
    if (absent !== undefined) return { state: "unknown", message: `not tested: ${withoutLogin(absent)}` };
    return found === undefined || (found.state === "ok" && isBefore(timelineOf(clock), found.testedAt, since))
      ? notTested
      : found;
  };
}
