import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { parse } from "yaml";

export const linuxHosts = fileURLToPath(new URL("../../../lab/topologies/linux-hosts.yaml", import.meta.url));
/** The first lab of a machine builds the release. */
export const labBuildMs = 1_800_000;

interface ReleaseLab {
  readonly name: string;
  /** Path of the topology. */
  readonly topology: string;
  /** Receives the changed topology. */
  readonly folder: string;
  /** Additional fields of every host. */
  readonly hosts?: object;
}

/** Starts a lab whose hosts have the Debian release of `TRUNKLINE_LAB_RELEASE`, or the system of this machine. */
export async function releaseLab({ name, topology, folder, hosts: fields }: ReleaseLab): Promise<Lab> {
  const release = process.env["TRUNKLINE_LAB_RELEASE"];
  const { hosts, ...rest } = parse(readFileSync(topology, "utf8")) as { readonly hosts: readonly object[] };
  const file = join(folder, "topology.yaml");
  writeFileSync(file, JSON.stringify({ ...rest, hosts: hosts.map((host) => ({ ...host, release, ...fields })) }));
  await labUp({ name, topology: file });
  return openLab(name);
}
