/**
 * Replaces names in a request. Host names may be short or differ in case, and become the names of the inventory. VM
 * names in an address become UUIDs.
 */
import { TrunklineError, hostNamed, vmId, vmsNamed } from "@trunkline/model";
import type { Snapshot, VmId, VmObservation } from "@trunkline/model";

type Fields = Readonly<Record<string, unknown>>;

interface Request {
  readonly params: unknown;
  readonly query: unknown;
  readonly body: unknown;
}

/**
 * Unknown host names stay unchanged, because the operation reports them.
 * @param path of the operation, such as `/api/v1/hosts/:name`.
 * @param missing VMs that their hosts have lost. They count only if no host has a VM of this name.
 * @throws host.unknown for an ambiguous name, vm.unknown, vm.ambiguous
 */
export function resolveNames(
  path: string,
  request: Request,
  snapshot: () => Pick<Snapshot, "hosts" | "vms">,
  missing: readonly VmObservation[] = [],
): Request {
  const meant = (typed: unknown): unknown =>
    typeof typed === "string" ? (hostNamed(snapshot().hosts, typed)?.name ?? typed) : typed;
  const vm = (typed: unknown): unknown => (typeof typed === "string" ? idOf(typed, snapshot().vms, missing) : typed);
  const inside = (value: unknown, fields: Readonly<Record<string, (value: unknown) => unknown>>): unknown => {
    if (typeof value !== "object" || value === null) return value;
    const found = Object.entries(fields).filter(([key]) => Object.hasOwn(value, key));
    return { ...value, ...Object.fromEntries(found.map(([key, read]) => [key, read((value as Fields)[key])])) };
  };
  const each = (read: (value: unknown) => unknown) => (values: unknown) =>
    Array.isArray(values) ? values.map(read) : values;
  return {
    params: inside(request.params, {
      ...(path.includes("/hosts/:name") ? { name: meant, other: meant } : {}),
      ...(path.includes("/vms/:id") ? { id: vm } : {}),
    }),
    query: inside(request.query, { host: meant }),
    body: inside(request.body, {
      target: meant,
      host: meant,
      hosts: each(meant),
      moves: each((move) => inside(move, { target: meant })),
    }),
  };
}

const uuid = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Accepts unknown UUIDs, because the definition of the VM may be stored. */
function idOf(typed: string, vms: readonly VmObservation[], missing: readonly VmObservation[]): VmId {
  if (uuid.test(typed)) return vmId(typed);
  const present = vmsNamed(vms, typed);
  const found = new Map((present.length > 0 ? present : vmsNamed(missing, typed)).map((vm) => [vm.id, vm]));
  const [first] = found.keys();
  if (first === undefined) throw new TrunklineError("vm.unknown", `no host has a VM "${typed}"`);
  if (found.size === 1) return first;
  const all = [...found.values()].map(({ name, id, host }) => `${name} (${id}) on ${host}`).join(", ");
  throw new TrunklineError("vm.ambiguous", `${found.size} VMs match "${typed}": ${all}`);
}
