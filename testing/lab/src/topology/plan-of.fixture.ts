/** Compiles a topology of the project for a lab called "demo". */
import { readFileSync } from "node:fs";
import { compileTopology } from "./compile.ts";
import { findTopology } from "./find.ts";
import type { LabPlan } from "./lab-plan.ts";
import { readTopology } from "./read.ts";

export const TOPOLOGIES = [
  "two-hosts",
  "quickstart",
  "far-sites",
  "four-hosts",
  "one-dc-fhrp",
  "one-dc-hsrp",
  "one-dc-glbp",
  "one-dc-ipv6",
  "one-dc-mlag",
  "one-dc-split-fhrp",
  "two-dc-stretched",
  "two-dc-localised",
  "two-dc-half-filtered",
  "two-dc-evpn",
  "two-dc-lisp",
  "three-hosts-bmc",
  "linux-hosts",
  "linux-hosts-mixed",
  "linux-hosts-vrrp",
] as const;

export function planOf(name: string, folder = "/l", lab = "demo"): LabPlan {
  const { file } = findTopology(name);
  return compileTopology(readTopology(readFileSync(file, "utf8"), name, file), lab, folder);
}
