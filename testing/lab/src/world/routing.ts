/**
 * Configures namespaces that forward packets, and their routes.
 *
 * Call `makeForwarding` before interfaces exist, because new interfaces copy the `default` settings.
 */
import type { LabContext } from "../context.ts";
import { run } from "../process/run.ts";
import type { ClientPlan, RoutePlan, RouterPlan } from "../topology/lab-plan.ts";
import { inNamespace } from "./namespaces.ts";

/** Linux, Documentation/networking/ip-sysctl.rst. */
const FORWARDING = {
  ip_forward: 1,
  ...both({
    // Routes may be asymmetric, so do not check the source address against the return route.
    rp_filter: 0,
    // Without ICMP redirects, hosts keep their configured gateway.
    send_redirects: 0,
    accept_redirects: 0,
    // Answer ARP requests only on the interface with the address, so that a gateway's address always has its virtual
    // MAC.
    arp_ignore: 1,
    // Do not send ARP requests with a gateway's address from another interface, because hosts would learn that
    // interface's MAC.
    arp_announce: 2,
    // Use the next best route if a cable is cut.
    ignore_routes_with_linkdown: 1,
  }),
};

function both(settings: Readonly<Record<string, number>>): Readonly<Record<string, number>> {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([name, value]) => [
      [`conf.all.${name}`, value],
      [`conf.default.${name}`, value],
    ]),
  );
}

const FORWARDING6 = both({ forwarding: 1, accept_dad: 0 });

export async function makeForwarding({ plan, signal }: LabContext, router: RouterPlan): Promise<void> {
  const hasIpv6 = plan.segments.some(({ subnet6 }) => subnet6 !== undefined);
  const settings = [
    ...Object.entries(FORWARDING).map(([name, value]) => `net.ipv4.${name}=${value}`),
    ...Object.entries(hasIpv6 ? FORWARDING6 : {}).map(([name, value]) => `net.ipv6.${name}=${value}`),
  ];
  await run(inNamespace(router.node.namespace, ["sysctl", "-qw", ...settings]), { signal });
}

export async function ensureRoutes(context: LabContext, router: RouterPlan): Promise<void> {
  await replaceRoutes(router.node.namespace, router.routes, context.signal);
}

export async function ensureDefaultRoute(context: LabContext, client: ClientPlan): Promise<void> {
  if (client.gateway === undefined) return;
  const { address, address6 } = client.gateway;
  const routes = [
    { prefix: "0.0.0.0/0", via: address },
    ...(address6 === undefined ? [] : [{ prefix: "::/0", via: address6 }]),
  ];
  await replaceRoutes(client.node.namespace, routes, context.signal);
}

export async function replaceRoutes(
  namespace: string,
  routes: readonly RoutePlan[],
  signal: AbortSignal | undefined,
): Promise<void> {
  if (routes.length === 0) return;
  const lines = routes.map(
    ({ prefix, via, metric }) => `route replace ${prefix} via ${via}${metric === undefined ? "" : ` metric ${metric}`}`,
  );
  await run(["ip", "-n", namespace, "-batch", "-"], { input: `${lines.join("\n")}\n`, signal });
}
