/** Reads the uplinks, port groups and VMkernel adapters of each host. Pure. */
import { macText } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import { someNames } from "../notes.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { rowsIn } from "../tables/table.ts";
import type { RowOf } from "../tables/table.ts";
import type { EsxHost } from "./hosts.ts";
import type { LocatedRow } from "./location.ts";
import { listIn } from "./port-groups.ts";
import type { PortGroup } from "./port-groups.ts";
import type { EsxVm, RvtoolsExport } from "./read-export.ts";
import { dvSwitch, vKernel, vNic, vSwitch } from "./sheets.ts";

export interface HostNetwork {
  readonly host: EsxHost;
  readonly uplinks: readonly Uplink[];
  /** Empty: the export does not show them. */
  readonly portGroups: readonly PortGroup[];
  readonly kernelAdapters: readonly RowOf<typeof vKernel>[];
  readonly standardSwitches: ReadonlyMap<string, RowOf<typeof vSwitch>> | undefined;
  readonly vms: readonly EsxVm[];
}

export interface Uplink {
  readonly name: string;
  /** Empty: unknown. */
  readonly switch: string;
  /** Name of the uplink in its distributed switch, such as `Uplink 1` or `lag1-0`. */
  readonly role: string;
  readonly mac?: string | undefined;
  /** 0: the link is down. */
  readonly speedBps?: number | undefined;
  readonly mtu?: number | undefined;
  readonly row?: LocatedRow;
}

export function hostNetworks(sheets: readonly Sheet[], found: RvtoolsExport, notes: Notes): readonly HostNetwork[] {
  const unknown = new Set<string>();
  /** Rows with the same key replace each other, as in a folder of daily exports. */
  const byHost = <Found extends LocatedRow<"host">>(rows: readonly Found[], keyOf: (row: Found) => string) => {
    const own = new Map<EsxHost, Map<string, Found>>();
    for (const row of rows) {
      const host = found.hosts.find(row.text("host"), row);
      if (host === undefined) unknown.add(row.text("host"));
      else remembered(own, host, () => new Map<string, Found>()).set(keyOf(row), row);
    }
    return own;
  };
  const nics = byHost(rowsIn(sheets, vNic), (row) => row.text("device"));
  const switches = byHost(rowsIn(sheets, vSwitch), (row) => row.text("switch"));
  const adapters = byHost(rowsIn(sheets, vKernel), (row) => row.text("device") || row.text("address"));
  if (unknown.size > 0) notes.add(`hosts that are neither in vHost nor have VMs left out: ${someNames([...unknown])}`);
  const distributed = new Map<EsxHost, Map<string, RowOf<typeof dvSwitch>>>();
  for (const row of rowsIn(sheets, dvSwitch))
    for (const host of listIn(row.text("members")).flatMap((name) => found.hosts.find(name, row) ?? []))
      remembered(distributed, host, () => new Map<string, RowOf<typeof dvSwitch>>()).set(row.text("switch"), row);
  const uplinkOf = (host: EsxHost, row: RowOf<typeof vNic>): Uplink => {
    const [name, switchName] = [row.text("device"), row.text("switch")];
    const switchRow = switches.get(host)?.get(switchName) ?? distributed.get(host)?.get(switchName);
    const speed = notes.attempt("speed of", `${host.name}/${name}`, () => row.count("speed", megabits));
    return {
      name,
      switch: switchName,
      role: row.text("uplink"),
      mac: macText(row.text("mac")),
      speedBps: speed === undefined ? undefined : speed * 1e6,
      mtu: notes.attempt("MTU of", switchName, () => switchRow?.count("mtu", mtuRange)),
      row,
    };
  };
  const vmsOf = Map.groupBy(found.vms, ({ host }) => host);
  return found.clusters.flatMap(({ hosts }) => {
    const usedOn = (some: readonly EsxHost[]) => {
      const all = some.flatMap((host) => vmsOf.get(host) ?? []).flatMap((vm) => vm.adapters);
      return [...new Map(all.map((one) => [`${one.network}\n${one.switch}`, one])).values()];
    };
    const usedInCluster = usedOn(hosts);
    return hosts.flatMap((host): readonly HostNetwork[] => {
      if (host.name === "") return [];
      const kernelAdapters = [...(adapters.get(host)?.values() ?? [])];
      // Without dvSwitch and vNIC, a host is taken to have the distributed port groups that its cluster uses.
      const used = [
        ...(found.portGroups.hasKnownSwitches(host) ? usedOn([host]) : usedInCluster),
        ...kernelAdapters.map((row) => ({ network: row.text("network"), switch: "" })),
      ];
      const groups = [
        ...found.portGroups.of(host),
        ...used.flatMap((one) => found.portGroups.find(host, one.network, one.switch) ?? []),
      ];
      const usbSwitches = managementSwitches(
        groups,
        [...(nics.get(host)?.values() ?? [])],
        kernelAdapters,
        usedInCluster,
      );
      for (const name of usbSwitches)
        notes.addOf(
          "links to management controllers",
          `${name} of ${host.name} left out: it leads only to the host's management controller`,
        );
      const uplinks = [...(nics.get(host)?.values() ?? [])]
        .filter((row) => row.text("switch") !== "" && row.text("device") !== "" && !usbSwitches.has(row.text("switch")))
        .map((row) => uplinkOf(host, row));
      const portGroups = [...new Map(groups.map((group) => [group.name, group])).values()].filter(
        (group) => !usbSwitches.has(group.switch),
      );
      return [
        { host, uplinks, portGroups, kernelAdapters, standardSwitches: switches.get(host), vms: vmsOf.get(host) ?? [] },
      ];
    });
  });
}

/** Returns the switches without VMs and network cards whose adapters all have link-local addresses. */
function managementSwitches(
  groups: readonly PortGroup[],
  nics: readonly RowOf<typeof vNic>[],
  adapters: readonly RowOf<typeof vKernel>[],
  used: readonly { readonly network: string }[],
): ReadonlySet<string> {
  const switchOf = (network: string): string => groups.find(({ name }) => name === network)?.switch ?? "";
  const local = [...Map.groupBy(adapters, (row) => switchOf(row.text("network")))].filter(
    ([name, own]) =>
      name !== "" &&
      own.every((row) => row.text("address").startsWith("169.254.")) &&
      nics.every((row) => row.text("switch") !== name || row.text("device").startsWith("vusb")) &&
      used.every(({ network }) => switchOf(network) !== name),
  );
  return new Set(local.map(([name]) => name));
}

/**
 * The uplinks through which a port group sends. Only dvPort has their order, so all uplinks of a standard switch count
 * as active. `isOrdered` is false then.
 */
export function uplinksOf(
  group: PortGroup,
  uplinks: readonly Uplink[],
): { readonly active: readonly Uplink[]; readonly standby: readonly Uplink[]; readonly isOrdered: boolean } {
  const own = uplinks.filter((uplink) => uplink.switch === "" || uplink.switch === group.switch);
  const listed = (column: "active" | "standby"): readonly Uplink[] => {
    const names = listIn(group.row.text(column));
    // The members of the link aggregation group lag1 are called lag1-0, lag1-1 and so on.
    return own.filter(({ role }) => names.includes(role) || names.includes(role.replace(/-\d+$/, "")));
  };
  const active = listed("active");
  if (active.length === 0) return { active: own, standby: [], isOrdered: false };
  return { active, standby: listed("standby").filter((uplink) => !active.includes(uplink)), isOrdered: true };
}

export const mtuRange = { least: 68, most: 65_535 } as const;
const megabits = { least: 0, most: 10_000_000 } as const;
