import { bareAddress, isInSubnet } from "@trunkline/fabric";
import type { Gateway, GatewayMember, NoteList } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { at, itemsOf, maybeNumber, maybeText, numberOf, textOf } from "../source.ts";
import type { Source } from "../source.ts";
import type { DeviceTable } from "./netbox-devices.ts";
import { choiceOf, idOf } from "./netbox-export.ts";
import type { NetboxExport } from "./netbox-export.ts";
import type { VlanTable } from "./netbox-segments.ts";

const kinds: Readonly<Partial<Record<string, Gateway["kind"]>>> = {
  vrrp2: "vrrp",
  vrrp3: "vrrp",
  hsrp: "hsrp",
  glbp: "glbp",
};

interface Assignment {
  readonly group: number;
  readonly member: GatewayMember;
  readonly segment: string | undefined;
}

export interface NetboxGateways {
  readonly gateways: readonly Gateway[];
  readonly leftOut: ReadonlyMap<string, readonly string[]>;
}

export function gatewaysOf(
  netbox: NetboxExport,
  devices: DeviceTable,
  vlans: VlanTable,
  addresses: ReadonlyMap<string, readonly string[]>,
  notes: NoteList,
): NetboxGateways {
  const leftOut = new Map<string, string[]>();
  const groups = netbox.list("ipam/fhrp-groups");
  const groupNames = groups.map((group) => maybeText(at(group, "name")));
  const virtual = new Map(groups.map((group) => [numberOf(at(group, "id")), virtualAddresses(group)] as const));
  const assignments = netbox
    .list("ipam/fhrp-group-assignments")
    .flatMap((assignment) => assignmentOf(assignment) ?? []);
  const gateways = groups.flatMap((group) => {
    const protocol = choiceOf(at(group, "protocol")) ?? "";
    const kind = kinds[protocol];
    if (kind === undefined) {
      notes.add(group.path, `uses the unknown protocol ${protocol}`);
      leaveOut(group, virtualAddresses(group));
      return [];
    }
    return virtualAddresses(group).flatMap((address) => gatewayOf(group, kind, address) ?? []);
  });
  return { gateways, leftOut };

  function leaveOut(group: Source, own: readonly string[]): void {
    const members = assignments.filter((assignment) => assignment.group === numberOf(at(group, "id")));
    for (const { member } of members) append(leftOut, member.device, `gateway ${own.map(bareAddress).join(", ")}`);
  }

  function gatewayOf(group: Source, kind: Gateway["kind"], address: string): Gateway | undefined {
    const id = numberOf(at(group, "id"));
    const own = assignments.filter((assignment) => assignment.group === id);
    const segment =
      own.find((assignment) => assignment.segment !== undefined)?.segment ?? vlans.holding(address)?.segment;
    if (segment === undefined) {
      notes.add(group.path, `has ${address}, but its VLAN is unknown; left out`);
      leaveOut(group, [address]);
      return undefined;
    }
    const number = maybeNumber(at(group, "group_id"));
    const given = maybeText(at(group, "name"));
    const isAlone = (virtual.get(id)?.length ?? 0) === 1 && groupNames.filter((name) => name === given).length === 1;
    return {
      name: given !== undefined && isAlone ? given : `${segment}-${bareAddress(address)}`,
      segment,
      kind,
      address: bareAddress(address),
      group: number,
      members: own.filter((assignment) => assignment.segment === segment).map(({ member }) => member),
    };
  }

  function virtualAddresses(group: Source): readonly string[] {
    const nested = itemsOf(at(group, "ip_addresses")).map((address) => textOf(at(address, "address")));
    const assigned = addresses.get(`ipam.fhrpgroup:${numberOf(at(group, "id"))}`) ?? [];
    return [...new Set([...nested, ...assigned])].toSorted();
  }

  function assignmentOf(assignment: Source): Assignment | undefined {
    const group = idOf(at(assignment, "group"));
    const id = maybeNumber(at(assignment, "interface_id"));
    const found =
      choiceOf(at(assignment, "interface_type")) === "dcim.interface" && id !== undefined
        ? devices.interfaceAt(id)
        : undefined;
    if (group === undefined || id === undefined || found === undefined) {
      notes.add(assignment.path, "assigns a gateway to an interface that was not imported; this member is left out");
      return undefined;
    }
    const own = addresses.get(`dcim.interface:${id}`) ?? [];
    const [shared] = virtual.get(group) ?? [];
    const address = shared === undefined ? own[0] : own.find((candidate) => isInSubnet(shared, candidate));
    const priority = maybeNumber(at(assignment, "priority"));
    const member = {
      device: found.device,
      ...(address === undefined ? {} : { address: bareAddress(address) }),
      priority,
    };
    return { group, member, segment: found.vlan?.segment };
  }
}
