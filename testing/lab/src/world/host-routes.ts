/**
 * Static routes to single VMs on the outside routers, as an operator or a routing daemon sets them after a migration.
 */
import type { LabContext } from "../context.ts";
import { run } from "../process/run.ts";
import type { NodePlan, VmPlan } from "../topology/lab-plan.ts";
import { replaceRoutes } from "./routing.ts";

/** Directs traffic for the VM to this site. Undefined removes the routes, so that the subnet's route applies. */
export async function setHostRoute(context: LabContext, vm: VmPlan, site: string | undefined): Promise<void> {
  const prefix = `${vm.address}/32`;
  for (const { segment, routers } of context.plan.hostRoutes) {
    if (segment.name !== vm.segment.name) continue;
    for (const { node, viaBySite } of routers) {
      const via = site === undefined ? undefined : viaBySite[site];
      if (via === undefined) await removeRoute(context, node, prefix);
      else await replaceRoutes(node.namespace, [{ prefix, via }], context.signal);
    }
  }
}

async function removeRoute(context: LabContext, node: NodePlan, prefix: string): Promise<void> {
  // `flush` succeeds if the route does not exist, unlike `delete`.
  await run(["ip", "-n", node.namespace, "route", "flush", "exact", prefix], { signal: context.signal });
}
