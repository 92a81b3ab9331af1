import type { Service } from "@trunkline/controller";
import type { Reach } from "./judge-lead.ts";

/** Counts the hosts that answer this controller. Excludes sleeping hosts, because they do not respond. */
export function reachOf(service: Service): Reach {
  const awake = service.cluster
    .snapshot()
    .hosts.filter(({ name, reach }) => reach.kind === "up" || service.power.controller.phaseOf(name) === "awake");
  return { up: awake.filter(({ reach }) => reach.kind === "up").length, hosts: awake.length };
}
