/** The distributed port groups. A port with settings of its own counts as a further port group. Pure. */
import { nameOf } from "./properties.ts";
import type { VimObject } from "./properties.ts";
import type { SwitchState } from "./switch-states.ts";
import { find, isTrue, numberOf, textAt } from "./xml.ts";
import type { Element } from "./xml.ts";

export interface PortGroup {
  readonly id: string;
  readonly name: string;
  readonly config: Element | undefined;
  readonly isUplink: boolean;
  readonly switchName: string;
  readonly switchUuid: string | undefined;
  readonly state: SwitchState | undefined;
  /** The settings of a single port. */
  readonly own?: Element;
}

export type PortGroups = ReadonlyMap<string, PortGroup>;

export function portGroupsOf(
  objects: ReadonlyMap<string, VimObject>,
  states: ReadonlyMap<string, SwitchState>,
): PortGroups {
  const groups = new Map<string, PortGroup>();
  for (const group of objects.values()) {
    if (group.type !== "DistributedVirtualPortgroup") continue;
    const config = group.values.get("config");
    const owner = objects.get(textAt(config, "distributedVirtualSwitch") ?? "");
    const switchUuid = owner?.values.get("uuid")?.text;
    groups.set(textAt(config, "key") ?? group.id, {
      id: group.id,
      name: nameOf(group),
      config,
      isUplink: isTrue(find(config, "uplink")),
      switchName: owner === undefined ? "a distributed switch" : nameOf(owner),
      switchUuid,
      state: states.get(switchUuid ?? ""),
    });
  }
  for (const { ports } of states.values())
    for (const [port, { group: key = "", setting: own }] of ports) {
      const group = groups.get(key);
      if (group !== undefined && own !== undefined)
        groups.set(`${key} ${port}`, { ...group, name: `${group.name} (port ${port})`, own });
    }
  return groups;
}

export const groupOfPort = (groups: PortGroups, group = "", port = ""): PortGroup | undefined =>
  groups.get(`${group} ${port}`) ?? groups.get(group);

/** @param path of a policy, such as `vlan`. */
export function policyOf(group: PortGroup | undefined, path: string): Element | undefined {
  const own = find(group?.own, path);
  return own === undefined || isTrue(find(own, "inherited")) ? find(group?.config, `defaultPortConfig.${path}`) : own;
}

/** Returns why a port may have settings that were not read. */
export function doubtAboutPort({ name, config, state }: PortGroup, port = ""): string | undefined {
  const mayDiffer = ["vlan", "uplinkTeaming"].some((field) => isTrue(find(config, `policy.${field}OverrideAllowed`)));
  const isRead = state?.problem === undefined && state?.ports.has(port) === true;
  return mayDiffer && !isRead
    ? `${name} lets single ports override its VLAN or its uplinks, and the port was not read`
    : undefined;
}

const highestVlan = 4_094;

export const vlansInRanges = (ranges: readonly Element[]): readonly number[] =>
  ranges.flatMap((range) => {
    const [start = 0, end = start] = ["start", "end"].map((name) => numberOf(find(range, name)));
    const first = Math.max(0, start);
    return Array.from({ length: Math.min(end, highestVlan) - first + 1 }, (_, at) => first + at);
  });

export const isEveryVlan = (vlans: readonly number[]): boolean => new Set([0, ...vlans]).size > highestVlan;
