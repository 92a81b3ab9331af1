import type { LabPlan } from "@trunkline/lab";

export type Placement = ReadonlyMap<string, string>;

/**
 * Returns all placements of the VMs, starting with the topology's own. Each differs from the previous one by a single
 * live migration (a Gray code: Knuth, TAOCP 4A, 7.2.1.1, algorithm H).
 */
export function placementsOf(plan: LabPlan): readonly Placement[] {
  const hosts = plan.hosts.map((host) => host.node.name);
  const vms = plan.vms.map((vm) => vm.name);
  const start = plan.vms.map((vm) => hosts.indexOf(vm.host));
  const digits = vms.map(() => 0);
  const steps = vms.map(() => 1);
  const hostAt = (vm: number): string => hosts[((start[vm] ?? 0) + (digits[vm] ?? 0)) % hosts.length] ?? "";
  const now = (): Placement => new Map(vms.map((vm, at) => [vm, hostAt(at)]));
  const found: Placement[] = [now()];
  const total = hosts.length ** vms.length;
  while (found.length < total) {
    let at = 0;
    for (; at < vms.length; at += 1) {
      const next = (digits[at] ?? 0) + (steps[at] ?? 1);
      if (next >= 0 && next < hosts.length) break;
      steps[at] = -(steps[at] ?? 1);
    }
    digits[at] = (digits[at] ?? 0) + (steps[at] ?? 1);
    found.push(now());
  }
  return found;
}

export interface Pair {
  readonly from: { readonly name: string; readonly kind: "vm" | "client" };
  readonly to: { readonly name: string; readonly address: string };
}

/**
 * Returns all pairs with at least one VM, preferably with IPv4 addresses. Clients send to VMs, because that needs no
 * request to a guest.
 */
export function pairsOf(plan: LabPlan): readonly Pair[] {
  const vms = plan.vms.map(({ name, address, address6 }) => ({ name, address, address6 }));
  const clients = plan.clients.map(({ node, address, address6 }) => ({ name: node.name, address, address6 }));
  const pair = (kind: "vm" | "client", from: Speaker, to: Speaker): readonly Pair[] => {
    const address = [to.address, to.address6].find((one) => one !== undefined && speaks(from, one));
    return address === undefined ? [] : [{ from: { name: from.name, kind }, to: { name: to.name, address } }];
  };
  return [
    ...clients.flatMap((from) => vms.flatMap((to) => pair("client", from, to))),
    ...vms.flatMap((from, at) => vms.slice(at + 1).flatMap((to) => pair("vm", from, to))),
  ];
}

interface Speaker {
  readonly name: string;
  readonly address: string;
  readonly address6?: string | undefined;
}

const speaks = ({ address, address6 }: Speaker, other: string): boolean =>
  [address, address6].some((own) => own?.includes(":") === other.includes(":"));
