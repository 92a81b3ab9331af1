/** Simplest fabric: each host has one link to a single switch, which forwards all VLANs. */
import type { ClusterSpec } from "./spec.ts";

export function oneSwitch(hosts: readonly string[], rateBps: number): Pick<ClusterSpec, "switches" | "links"> {
  return {
    switches: [
      { name: "s1", ports: hosts.map((name) => ({ name: `to-${name}`, vlans: { kind: "trunk", trunks: "all" } })) },
    ],
    links: hosts.map((device) => ({
      a: { device, port: "up0" },
      b: { device: "s1", port: `to-${device}` },
      rateBps,
    })),
  };
}
