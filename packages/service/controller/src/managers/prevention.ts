/**
 * Writes the rules that keep guests away from hosts on which they would be cut off, because HA and DRS never ask
 * Trunkline. No rule contradicts another one, and none moves a guest. Pure.
 */
import { companionsOf } from "@trunkline/migration";
import { append, commandLine, countText, listText, printable } from "@trunkline/model";
import type { HostName, ManagedRule, ManagedVm, ManagerReading, VmId } from "@trunkline/model";
import { RuleIndex } from "@trunkline/scheduler";

const limits = {
  /** Guests in one printed rule. The alarm prints the rule for the next ones when this one exists. */
  guests: 50,
} as const;

/** Guests that must avoid the same hosts. */
interface Ban {
  readonly vms: readonly ManagedVm[];
  readonly hosts: readonly HostName[];
}

export function preventions(
  reading: ManagerReading,
  risks: readonly { readonly host: HostName; readonly vms: readonly ManagedVm[] }[],
): readonly { readonly hosts: readonly HostName[]; readonly text: string }[] {
  const risky = new Map<ManagedVm, HostName[]>();
  // Proxmox VE moves only HA guests by itself, and has rules only for them.
  for (const { host, vms } of risks)
    for (const vm of vms) if (vm.isHaManaged || reading.product === "vsphere") append(risky, vm, host);
  const handled = new Set<VmId>();
  const bans = [...risky.keys()].flatMap((vm): readonly Ban[] => {
    if (handled.has(vm.id)) return [];
    const vms = [vm, ...companionsOf(reading, vm)];
    for (const { id } of vms) handled.add(id);
    return [{ vms, hosts: [...new Set(vms.flatMap((one) => risky.get(one) ?? []))].toSorted() }];
  });
  const contradictions = contradictionsOf(reading, bans);
  const judged = bans.map((ban) => ({ ...ban, obstacle: obstacleTo(reading, ban) ?? contradictions.get(nameOf(ban)) }));
  return [...Map.groupBy(judged, ({ hosts, obstacle }) => `${hosts.join()} ${obstacle}`).values()].map((alike) => {
    const { hosts = [], obstacle } = alike[0] ?? {};
    const vms = alike.slice(0, limits.guests).flatMap((ban) => ban.vms);
    const names = vms.length > 3 ? countText(vms.length, "guest") : listText(vms.map(({ name }) => name));
    const goal = `keep ${names} away from ${listText(hosts)}`;
    if (obstacle !== undefined) return { hosts, text: `No new rule can ${goal}: ${obstacle}` };
    const commands = (reading.product === "proxmox" ? proxmoxCommands : vsphereCommands)(reading, { vms, hosts });
    return { hosts, text: `Until the network is repaired, ${goal} ${commands}` };
  });
}

const nameOf = ({ vms, hosts }: Ban): string => `trunkline-${vms[0]?.key ?? ""}-off-${hosts[0] ?? ""}`;

const allowedBy = (reading: ManagerReading, { hosts }: Ban): readonly HostName[] =>
  reading.hosts.map(({ name }) => name).filter((name) => !hosts.includes(name));

/** Proxmox VE disables rules that fail its own tests (ha-manager(1), "Rule Conflicts and Errors"). */
function obstacleTo(reading: ManagerReading, ban: Ban): string | undefined {
  const present = ban.vms.find(({ host }) => ban.hosts.includes(host));
  if (present !== undefined) return `it would move ${present.name}`;
  if (reading.product !== "proxmox") return undefined;
  const own = reading.rules.filter(({ vms }) => ban.vms.some(({ id }) => vms.includes(id)));
  const placing = own.find(({ kind }) => kind === "on" || kind === "off");
  if (placing !== undefined)
    return `a guest can have only one rule for nodes, so change ${placing.name} to forbid ${listText(ban.hosts)}`;
  const apart = own.find(
    ({ kind, vms, isEnabled }) => kind === "apart" && isEnabled && vms.length > allowedBy(reading, ban).length,
  );
  return apart && `it would leave too few nodes for ${apart.name}`;
}

/** Returns the obstacles by the names of the bans. */
function contradictionsOf({ rules, hosts }: ManagerReading, bans: readonly Ban[]): ReadonlyMap<string, string> {
  const ruled = new Set(rules.flatMap(({ vms }) => vms));
  const added = bans
    .filter(({ vms }) => vms.some(({ id }) => ruled.has(id)))
    .map((ban): ManagedRule => ({
      name: nameOf(ban),
      kind: "off",
      level: "must",
      vms: ban.vms.map(({ id }) => id),
      hosts: ban.hosts,
      isEnabled: true,
    }));
  if (added.length === 0) return new Map();
  // Existing rules of both levels take precedence.
  const all = [rules, added].flatMap((list, age) =>
    list.map((rule) => ({
      ...rule,
      level: "must" as const,
      vms: rule.vms.map((id) => ({ id, name: id })),
      createdAt: new Date(age).toISOString(),
      createdBy: "",
    })),
  );
  const unread = {
    uri: "",
    reach: { kind: "not-asked-yet" },
    observedAt: null,
    figures: null,
    maintenance: "no",
  } as const;
  const index = new RuleIndex(
    {
      rules: all,
      hosts: hosts.map(({ name }) => ({ ...unread, name })),
      vms: [],
      inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
    },
    [],
  );
  return new Map(
    index
      .statuses()
      .flatMap(({ rule, state, conflictsWith }) =>
        state === "suspended" ? [[rule.name, `it would contradict ${listText(conflictsWith)}`] as const] : [],
      ),
  );
}

function proxmoxCommands(reading: ManagerReading, ban: Ban): string {
  const [name, allowed] = [nameOf(ban), allowedBy(reading, ban)];
  const ids = ban.vms.map(({ key, isContainer }) => `${isContainer === true ? "ct" : "vm"}:${key}`);
  const commands =
    Number.parseInt(reading.version, 10) < 9
      ? [
          commandLine`ha-manager groupadd ${name} --nodes ${allowed.join()} --restricted 1`,
          ...ids.map((id) => commandLine`ha-manager set ${id} --group ${name}`),
        ]
      : [
          commandLine`ha-manager rules add node-affinity ${name} --resources ${ids.join()} --nodes ${allowed.join()} --strict 1`,
        ];
  return `${allowed.length === 1 ? "(HA then has no other node for a restart) " : ""}with: ${commands.join(" && ")}`;
}

/** VMs are selected by their ID, because names need not be unique. */
function vsphereCommands({ cluster }: ManagerReading, ban: Ban): string {
  const quoted = (...words: readonly string[]): string =>
    words.map((word) => `'${printable(word).replaceAll(/['\u2018-\u201B]/g, "$&$&")}'`).join();
  const name = nameOf(ban);
  const [vms, hosts, place] = [quoted(`${name}-vms`), quoted(`${name}-hosts`), `-Cluster ${quoted(cluster)}`];
  const commands = [
    `New-DrsClusterGroup -Name ${vms} ${place} -VM (Get-VM -Id ${quoted(...ban.vms.map(({ key }) => `VirtualMachine-${key}`))})`,
    `New-DrsClusterGroup -Name ${hosts} ${place} -VMHost ${quoted(...ban.hosts)}`,
    `New-DrsVMHostRule -Name ${quoted(name)} ${place} -VMGroup ${vms} -VMHostGroup ${hosts} -Type MustNotRunOn`,
  ];
  return `with PowerCLI: ${commands.join("; ")}`;
}
