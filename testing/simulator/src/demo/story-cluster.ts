/** A part of the demonstration's cluster that starts healthy, and has room for an evacuation, a standby and a failure. */
import type { ClusterSpec } from "../cluster/spec.ts";
import { demoCluster, siteOf } from "./demo-cluster.ts";
import { demoFabric } from "./demo-fabric.ts";

/** The VMs with much traffic run in the north, beside the active gateways. */
const homes: Readonly<Record<string, readonly string[]>> = {
  ada: ["web-01", "web-03", "app-01", "db-01", "monitor"],
  grace: ["web-02", "web-04", "app-02", "db-02", "build-01"],
  edsger: ["mail"],
  barbara: ["vpn"],
};

/** Keeps the stories short. */
const smallDatabase = { memoryMiB: 12_288, memoryInUseMiB: 8_192, workingSetMiB: 1_024 } as const;

export function storyCluster(): ClusterSpec {
  const whole = demoCluster(1);
  const hosts = Object.keys(homes);
  const links = (whole.links ?? []).filter(({ a }) => a.device !== "hedy");
  const vms = whole.vms.flatMap((vm) => {
    const host = hosts.find((name) => homes[name]?.includes(vm.name));
    if (host === undefined) return [];
    return [
      {
        ...vm,
        ...(vm.name.startsWith("db") && smallDatabase),
        host,
        trafficBps: siteOf(host) === "south" ? 2e6 : vm.trafficBps,
      },
    ];
  });
  return { ...whole, vms, fabric: demoFabric({ hosts, links, vms }, siteOf) };
}
