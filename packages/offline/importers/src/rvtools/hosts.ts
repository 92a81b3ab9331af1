/** The hosts of an export and their clusters. Pure. */
import { remembered } from "@trunkline/model";
import { countedOnce } from "../counted-once.ts";
import { HostIndex, plainName } from "../match-hosts.ts";
import type { Notes } from "../notes.ts";
import { agree, locationOf, mayShareDatacenter, narrowed } from "./location.ts";
import type { LocatedRow, Location } from "./location.ts";
import type { HostRow } from "./sheets.ts";

export interface EsxHost {
  /** Empty for the VMs of a cluster whose rows name no host. */
  readonly name: string;
  readonly location: Location;
  /** The first row that names the host. */
  readonly origin: LocatedRow;
  /** Absent: only other sheets name the host. */
  readonly row?: HostRow;
}

export interface EsxCluster {
  /** Unique in the export. A host without a cluster is alone in one with its own name. */
  readonly name: string;
  readonly isSingleHost: boolean;
  readonly hosts: readonly EsxHost[];
}

export class EsxHosts {
  readonly #all: EsxHost[] = [];
  readonly #index = new HostIndex<EsxHost>();
  /** Rows of VMs, which name the cluster if vHost does not. */
  readonly #vmRows = new Map<EsxHost, LocatedRow>();
  readonly #unlisted = new Map<string, EsxHost>();

  constructor(rows: readonly HostRow[], notes: Notes) {
    const keyOf = (row: HostRow): string => {
      const { serverId, server, datacenter } = locationOf(row);
      return JSON.stringify([serverId || server, datacenter, plainName(row.text("host"))]);
    };
    for (const row of countedOnce(rows, keyOf, "host", notes))
      notes.attempt("host", "", () => {
        if (row.text("host") === "") throw row.wrong("host", "the name is missing");
        this.#add({ name: row.text("host"), location: locationOf(row), origin: row, row });
      });
  }

  /** @returns undefined if no host or several hosts fit the row. */
  find(name: string, row: LocatedRow): EsxHost | undefined {
    const location = locationOf(row);
    const possible = this.#index.named(name, (host) => mayShareDatacenter(host.location, location));
    const inCluster = narrowed(possible, (host) => agree(host.location.cluster, location.cluster));
    const [host, other] = narrowed(inCluster, ({ origin }) => origin.sheet.file === row.sheet.file);
    return other === undefined ? host : undefined;
  }

  /** Adds the host of the row if vHost lacks it. */
  hostOf(row: LocatedRow<"host">): EsxHost {
    const [name, location] = [row.text("host"), locationOf(row)];
    const host =
      (name === "" ? undefined : this.find(name, row)) ??
      remembered(this.#unlisted, JSON.stringify([name, location]), () => this.#add({ name, location, origin: row }));
    if (!this.#vmRows.has(host)) this.#vmRows.set(host, row);
    return host;
  }

  clusters(notes: Notes): readonly EsxCluster[] {
    const groups = new Map<string, Group[]>();
    for (const host of this.#all) {
      const group = this.#groupOf(host);
      const sameNamed = remembered(groups, group.name, () => []);
      const known = sameNamed.find(
        (other) => !group.isSingleHost && !other.isSingleHost && mayShareDatacenter(other.location, group.location),
      );
      if (known === undefined) sameNamed.push(group);
      else known.hosts.push(host);
      if (known !== undefined && !group.isKnown && host.row !== undefined)
        notes.add("the export has no column Cluster, so the hosts of each datacenter count as one cluster");
    }
    return [...groups.values()].flatMap((sameNamed) => {
      const names = uniqueNames(sameNamed);
      return sameNamed.map(({ isSingleHost, hosts }, at) => ({ name: names[at] ?? "", isSingleHost, hosts }));
    });
  }

  #groupOf(host: EsxHost): Group {
    const row = [host.origin, this.#vmRows.get(host)].find((one) => one?.has("cluster") === true);
    const cluster = row?.text("cluster") ?? "";
    const isSingleHost = row !== undefined && cluster === "" && host.name !== "";
    const name = isSingleHost ? host.name : cluster || host.location.datacenter;
    return { name, isSingleHost, isKnown: row !== undefined, location: host.location, hosts: [host] };
  }

  #add(host: EsxHost): EsxHost {
    this.#all.push(host);
    this.#index.add(host);
    return host;
  }
}

interface Named {
  readonly name: string;
  readonly location: Location;
}

interface Group extends Named {
  readonly isSingleHost: boolean;
  readonly isKnown: boolean;
  readonly hosts: EsxHost[];
}

/** Adds the datacenter, the vCenter or a number to equal names, whichever first makes them differ: `prod (dc1)`. */
export function uniqueNames(sameNamed: readonly Named[]): readonly string[] {
  if (sameNamed.length === 1) return sameNamed.map(({ name }) => name);
  const additions = [
    sameNamed.map(({ location }) => location.datacenter),
    sameNamed.map(({ location }) => [location.datacenter, location.server].filter((part) => part !== "").join(", ")),
  ].find((texts) => !texts.includes("") && new Set(texts).size === texts.length);
  return sameNamed.map(({ name }, at) => `${name} (${additions?.[at] ?? at + 1})`);
}
