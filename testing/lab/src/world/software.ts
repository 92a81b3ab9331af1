/** Files of the stand-in that upgrades a host to the next release (host/software.sh). They outlive a reboot. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../process/run.ts";
import type { NodePlan, SystemPlan } from "../topology/lab-plan.ts";
import { releaseRoot } from "./releases.ts";

export type LabSoftware = {
  /** Installations and reboots of a host, in their order. */
  readonly softwareLog: (host: string) => readonly ("install" | "reboot")[];
};

const FIRST_KERNEL = "41";
const INSTALL_SECONDS = "5";
/** Packages that a new release updates, with the versions of both releases. */
const PACKAGES = ["libvirt-daemon", "openssh-server", "qemu-system-x86"];

const fileOf = ({ folder }: NodePlan, name: string): string => join(folder, "software", name);

function textOf(node: NodePlan, name: string): string | undefined {
  const file = fileOf(node, name);
  return existsSync(file) ? readFileSync(file, "utf8").trim() : undefined;
}

export const releaseOf = ({ node, release }: SystemPlan): string | undefined => textOf(node, "release") ?? release;

export async function prepareSoftware({ node, release, upgrade }: SystemPlan): Promise<void> {
  if (existsSync(fileOf(node, "waiting"))) return;
  mkdirSync(join(node.folder, "software"), { recursive: true });
  writeFileSync(fileOf(node, "kernel"), FIRST_KERNEL);
  writeFileSync(fileOf(node, "seconds"), INSTALL_SECONDS);
  writeFileSync(fileOf(node, "log"), "");
  if (upgrade !== undefined) writeFileSync(fileOf(node, "upgrade"), upgrade);
  const [from, to] = [await versionsIn(release), upgrade === undefined ? [] : await versionsIn(upgrade)];
  const updates = to.map((version, at) => `${PACKAGES[at]} ${from[at]} ${version}\n`);
  writeFileSync(fileOf(node, "waiting"), updates.join(""));
}

async function versionsIn(release: string | undefined): Promise<readonly string[]> {
  const database = join(releaseRoot(release), "var/lib/dpkg");
  const versions = await run(["dpkg-query", `--admindir=${database}`, "-W", "-f", "${Version}\n", ...PACKAGES]);
  return versions.trim().split("\n");
}

export function labSoftware(nodeOf: (host: string) => NodePlan): LabSoftware {
  return {
    softwareLog: (host) =>
      (textOf(nodeOf(host), "log") ?? "")
        .split("\n")
        .flatMap((line) => (line.startsWith("install") ? ["install"] : line.startsWith("reboot") ? ["reboot"] : [])),
  };
}
