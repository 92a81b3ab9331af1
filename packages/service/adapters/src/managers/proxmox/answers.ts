/**
 * The fields of Proxmox VE's answers that Trunkline uses. The API is written in Perl, so a number may arrive as a
 * string, and a boolean is 0 or 1.
 */
import { z } from "zod";

const text = z.union([z.string(), z.number().transform(String)]);
const number = z.union([z.number(), z.string().transform(Number).pipe(z.number())]);
const flag = z.union([z.boolean(), number.transform((value) => value !== 0)]);

const maybe = <Schema extends z.ZodType>(schema: Schema) => schema.nullish().transform((value) => value ?? undefined);

export const anything = z.unknown();
export const taskId = z.string().regex(/^UPID:/);
export const version = z.object({ version: text });
export const ticket = z.object({ ticket: text, CSRFPreventionToken: text, NeedTFA: maybe(flag) });

/** Privileges by path. A privilege has the value 1 if it also applies below the path. */
export const permissions = z.record(z.string(), z.record(z.string(), maybe(flag)));
export type Permissions = z.output<typeof permissions>;

export const clusterStatus = z.array(
  z.object({ type: text, name: text, quorate: maybe(flag), online: maybe(flag), ip: maybe(text) }),
);

export const join = z.object({ nodelist: z.array(z.object({ pve_addr: maybe(text), pve_fp: maybe(text) })) });

const propertyString = z.union([z.string(), z.record(z.string(), z.unknown())]);
export const options = z.object({ migration: maybe(propertyString), crs: maybe(propertyString) });

const resource = z.object({
  type: text,
  node: maybe(text),
  vmid: maybe(text),
  name: maybe(text),
  status: maybe(text),
  hastate: maybe(text),
  lock: maybe(text),
  template: maybe(flag),
  cpu: maybe(number),
  maxcpu: maybe(number),
  mem: maybe(number),
  maxmem: maybe(number),
  uptime: maybe(number),
  storage: maybe(text),
  shared: maybe(flag),
  disk: maybe(number),
  maxdisk: maybe(number),
  /** The name of an SDN zone, up to and since version 9.0. */
  sdn: maybe(text),
  network: maybe(text),
});
export const resources = z.array(resource);
export type Resource = z.output<typeof resource>;

export const vmConfig = z.record(z.string(), z.unknown());
export const vmStatus = z.object({ status: text, qmpstatus: maybe(text), lock: maybe(text) });

const networkInterface = z.object({
  iface: text,
  type: text,
  active: maybe(flag),
  altnames: maybe(z.array(text)),
  method: maybe(text),
  method6: maybe(text),
  cidr: maybe(text),
  cidr6: maybe(text),
  address: maybe(text),
  address6: maybe(text),
  mtu: maybe(number),
  options: maybe(z.array(text)),
  options6: maybe(z.array(text)),
  bridge_ports: maybe(text),
  bridge_vlan_aware: maybe(flag),
  bridge_vids: maybe(text),
  "bridge-access": maybe(text),
  slaves: maybe(text),
  bond_mode: maybe(text),
  "bond-primary": maybe(text),
  "vlan-id": maybe(text),
  "vlan-raw-device": maybe(text),
  "vlan-protocol": maybe(text),
  ovs_bridge: maybe(text),
  ovs_ports: maybe(text),
  ovs_bonds: maybe(text),
  ovs_options: maybe(text),
  ovs_tag: maybe(text),
});
export const interfaces = z.array(networkInterface);
export type NetworkInterface = z.output<typeof networkInterface>;

const kernelBridge = z.object({
  name: text,
  vlan_filtering: maybe(flag),
  ports: z.array(z.object({ name: text, primary_vlan: maybe(number), vlans: maybe(z.array(text)) })),
});
export const kernelBridges = z.array(kernelBridge);
export type KernelBridge = z.output<typeof kernelBridge>;

/** With `pending=1`, the fields are the applied ones, and `state` marks an entry with changes. */
const zone = z.object({
  zone: text,
  type: text,
  bridge: maybe(text),
  nodes: maybe(z.union([text, z.record(z.string(), z.unknown()).transform((nodes) => Object.keys(nodes).join())])),
  mtu: maybe(number),
  state: maybe(text),
});
export const zones = z.array(zone);
export type Zone = z.output<typeof zone>;

const vnet = z.object({ vnet: text, zone: maybe(text), tag: maybe(text), state: maybe(text) });
export const vnets = z.array(vnet);
export type Vnet = z.output<typeof vnet>;

const haResource = z.object({ sid: text, group: maybe(text), state: maybe(text), failback: maybe(flag) });
export const haResources = z.array(haResource);
export type HaResource = z.output<typeof haResource>;

const haRule = z.object({
  rule: text,
  type: text,
  resources: text,
  nodes: maybe(text),
  affinity: maybe(text),
  strict: maybe(flag),
  disable: maybe(flag),
  /** The HA manager ignores a rule with errors. */
  errors: maybe(z.record(z.string(), z.unknown())),
});
export const haRules = z.array(haRule);
export type HaRule = z.output<typeof haRule>;

const haGroup = z.object({ group: text, nodes: text, restricted: maybe(flag), nofailback: maybe(flag) });
export const haGroups = z.array(haGroup);
export type HaGroup = z.output<typeof haGroup>;

export const nodeStatus = z.object({ cpuinfo: z.object({ vendor: maybe(text), model: text, flags: text }) });
export const migrationCapabilities = z.object({ "has-dbus-vmstate": maybe(flag) });

const replicationJob = z.object({ id: text, guest: text, target: text, disable: maybe(flag) });
export const replicationJobs = z.array(replicationJob);
export type ReplicationJob = z.output<typeof replicationJob>;
export const replicationStates = z.array(z.object({ id: text, last_sync: maybe(number), fail_count: maybe(number) }));

export const tasks = z.array(z.object({ upid: text, endtime: maybe(number) }));
export const taskStatus = z.object({ status: text, exitstatus: maybe(text) });
export const taskLog = z.array(z.object({ n: number, t: text }));

export const preconditions = z.object({
  running: maybe(flag),
  allowed_nodes: maybe(z.array(text)),
  not_allowed_nodes: maybe(
    z.record(
      z.string(),
      z.looseObject({
        unavailable_storages: maybe(z.array(text)),
        "unavailable-resources": maybe(z.array(text)),
        "blocking-ha-resources": maybe(z.array(z.object({ sid: text, cause: maybe(text) }))),
      }),
    ),
  ),
  local_disks: maybe(z.array(z.object({ volid: text, cdrom: maybe(flag), is_unused: maybe(flag) }))),
  local_resources: maybe(z.array(text)),
  "mapped-resources": maybe(z.array(text)),
  "mapped-resource-info": maybe(z.record(z.string(), z.object({ "live-migration": maybe(flag) }))),
  "dependent-ha-resources": maybe(z.array(text)),
  "has-dbus-vmstate": maybe(flag),
});
export type Preconditions = z.output<typeof preconditions>;

export const wordsOf = (list: string | undefined): readonly string[] => list?.match(/[^\s,;]+/g) ?? [];

/** Reads `virtio=BC:24:11:00:00:01,bridge=vmbr0`. Some answers have such a text already as an object. */
export function propertiesOf(value: z.output<typeof propertyString> | undefined): ReadonlyMap<string, string> {
  if (typeof value === "object") return new Map(Object.entries(value).map(([key, inner]) => [key, String(inner)]));
  return new Map(
    (value ?? "").split(",").map((field) => {
      const [key = "", ...rest] = field.split("=");
      return [key, rest.join("=")];
    }),
  );
}
