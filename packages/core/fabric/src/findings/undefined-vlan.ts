/**
 * Rule undefined-vlan: a port or an SVI of a switch uses a VLAN that the switch does not define, so the switch drops its
 * frames. The rule needs neither cables nor endpoints. A VLAN that is only allowed on a trunk, and that
 * nothing at the switch uses, is a note.
 */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device } from "../fabric.ts";
import { rangeText } from "../fix/vlan-sets.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";
import { listText } from "../words.ts";
import { segmentMembers } from "../layer-two/members.ts";

/**
 * Maximum length of a trunk's list that counts as asking for its VLANs. A longer list is a range such as 2-4094, which
 * allows every VLAN without asking for a certain one.
 */
const vlansAskedFor = 256;

export interface UndefinedVlan {
  readonly vlan: number;
  /** Undefined if no switch defines the VLAN. */
  readonly segment: string | undefined;
  readonly user: "svi" | "port" | "none";
  /** Empty if only an SVI uses the VLAN. */
  readonly ports: readonly string[];
}

export function undefinedVlans(
  index: FabricIndex,
  { name, kind, vlans, ports, interfaces = [] }: Device,
): readonly UndefinedVlan[] {
  if (kind !== "switch" || vlans === undefined) return [];
  const [defined, routed] = [new Set(vlans), new Set<number>()];
  const users = new Map<number, string[]>();
  for (const { name: port, vlans: own, isEnabled, isRouted, knowledge = "config" } of ports) {
    const listed = own.kind === "access" ? [own.tag] : own.kind === "trunk" && own.trunks !== "all" ? own.trunks : [];
    if (isRouted === true) for (const vlan of listed) routed.add(vlan);
    else if (isEnabled !== false && knowledge === "config" && listed.length <= vlansAskedFor)
      for (const vlan of listed) if (!defined.has(vlan)) append(users, vlan, port);
  }
  for (const vlan of interfaces.flatMap(({ segment }) => index.vlanOf(segment, name) ?? []))
    if (!defined.has(vlan) && !routed.has(vlan) && !users.has(vlan)) users.set(vlan, []);
  const isUsedAt = (port: string, segment = ""): boolean => {
    const { endpoints, byPolicy } = segmentMembers(index, segment);
    const far = index.linksOf(name).find(({ near }) => near.port === port)?.far.device ?? "";
    return index.port({ device: name, port })?.vlans.kind === "access" || endpoints.has(far) || byPolicy.has(far);
  };
  return [...users]
    .sort(([left], [right]) => left - right)
    .flatMap(([vlan, own]): readonly UndefinedVlan[] => {
      const segment = index.segmentsOfVlan(vlan, name)[0]?.name;
      const using = own.filter((port) => isUsedAt(port, segment)).sort();
      if (using.length > 0) return [{ vlan, segment, ports: using, user: "port" }];
      const hasSvi = !routed.has(vlan) && interfaces.some((one) => one.segment === segment);
      if (hasSvi) return [{ vlan, segment, ports: [], user: "svi" }];
      return segment === undefined || routed.has(vlan) ? [] : [{ vlan, segment, ports: own.sort(), user: "none" }];
    });
}

export function undefinedVlanState(index: FabricIndex): readonly Finding[] {
  return ordered(index).devices.flatMap((device) =>
    [...Map.groupBy(undefinedVlans(index, device), ({ user }) => user)].map(([user, missing]): Finding => {
      const { name } = device;
      const ports = [...new Set(missing.flatMap((each) => each.ports))].sort();
      const interfaces = [...new Set(ports.map((port) => index.port({ device: name, port })?.lag ?? port))];
      const [vlans, them] = missing.length === 1 ? ["VLAN", "it"] : ["VLANs", "them"];
      const effect =
        ports.length === 0
          ? `it has an SVI for ${them}, which stays down`
          : `${listText(interfaces)} ${interfaces.length === 1 ? "allows" : "allow"} ${them}, but the switch drops the frames`;
      const isNeeded = user !== "none" && missing.every(({ segment }) => segment !== undefined);
      return {
        rule: "undefined-vlan",
        severity: user === "none" ? "info" : "warn",
        certainty: "yes",
        subjects: [...ports.map((port) => `${name}/${port}`), name, ...missing.flatMap(({ segment }) => segment ?? [])],
        message: `${name} does not define ${vlans} ${rangeText(missing.map(({ vlan }) => vlan))}: ${effect}`,
        evidence: [`${name} defines VLANs ${rangeText(device.vlans ?? [])}`],
        ...(isNeeded && {
          fix: missing.map(({ vlan, segment }) => ({ kind: "define-vlan", device: name, vlan, name: segment })),
        }),
        advice: `if nothing needs ${them} there, remove the ${ports.length === 0 ? "SVI" : `${vlans} from the ports`}${isNeeded ? " instead" : `; otherwise define ${them}`}`,
      };
    }),
  );
}
