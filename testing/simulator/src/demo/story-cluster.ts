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

const allVlans = { kind: "trunk", trunks: "all" } as const;
const idleBps = 100_000;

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
      },
    ];
  });
  // The VMs really send the described flows, so that counters and flows agree. Simulated traffic is symmetric.
  const fabric = demoFabric({ hosts, links, vms }, siteOf);
  const flows = fabric.flows.map((flow) => {
    const rateBps = (flow.rateBps + (flow.reverseRateBps ?? 0)) / 2;
    return { ...flow, rateBps, reverseRateBps: rateBps };
  });
  return {
    ...whole,
    switches: whole.switches?.map((device) => ({
      ...device,
      ports: device.ports.map((port) => ({ ...port, vlans: allVlans })),
    })),
    vms: vms.map((vm) => ({
      ...vm,
      trafficBps: flows.find(({ from, to }) => from === "clients" && to === vm.name)?.rateBps ?? idleBps,
      peersBps: Object.fromEntries(
        flows.filter(({ from }) => from === vm.name).map(({ to, rateBps }) => [to, rateBps]),
      ),
    })),
    fabric: { ...fabric, flows },
  };
}
