/**
 * L2VPNs (VPLS, EVPN and others) connect VLANs without a cable. NetBox lists their terminations but not the tunnels.
 * Devices with terminations get a port with an unknown cable, so paths through an L2VPN are unknown.
 */
import { carries } from "@trunkline/fabric";
import type { Device, NoteList, PortVlans, Segment } from "@trunkline/fabric";
import { at, isAbsent, maybeNumber } from "../source.ts";
import type { DeviceTable } from "./netbox-devices.ts";
import { byId, choiceOf } from "./netbox-export.ts";
import type { NetboxExport } from "./netbox-export.ts";
import type { VlanTable } from "./netbox-segments.ts";

const portName = "l2vpn";

export function withL2vpns(
  devices: readonly Device[],
  netbox: NetboxExport,
  table: DeviceTable,
  vlans: VlanTable,
  notes: NoteList,
): readonly Device[] {
  const interfaces = terminationsOf(netbox, "dcim.interface", "dcim/interfaces").flatMap(
    (id) => table.interfaceAt(id) ?? [],
  );
  const objects = byId(netbox.list("ipam/vlans"));
  const names = new Set(
    terminationsOf(netbox, "ipam.vlan", "ipam/vlans").flatMap((id) => {
      const vlan = objects.get(id);
      return vlan === undefined ? [] : (vlans.of(vlan)?.segment ?? []);
    }),
  );
  const segments = vlans.segments().filter(({ name }) => names.has(name));
  return devices.map((device) => {
    if (device.kind === "host") return device;
    const attached = interfaces
      .filter((port) => port.device === device.name)
      .map((port): PortVlans => {
        const own = device.ports.find(({ name }) => name === port.name);
        const vlan = port.vlan?.vlan;
        if (own !== undefined) return own.vlans;
        return vlan === undefined ? { kind: "unknown", why: "an L2VPN" } : { kind: "access", tag: vlan };
      });
    const extended = segments.filter((segment) => hasSegment(device, segment)).map(({ vlan }) => vlan);
    if (attached.length + extended.length === 0) return device;
    notes.add(device.name, "belongs to L2VPNs, which are not imported: paths over them are unknown");
    const port = { name: portName, vlans: joined(attached, extended), hasUnknownCable: true } as const;
    return { ...device, ports: [...device.ports, port] };
  });
}

/**
 * Returns the IDs of all terminations. Interfaces and VLANs also refer to their termination, in case the list is not
 * exported.
 */
function terminationsOf(netbox: NetboxExport, type: string, path: string): readonly number[] {
  const listed = netbox
    .list("vpn/l2vpn-terminations")
    .filter((termination) => choiceOf(at(termination, "assigned_object_type")) === type)
    .map((termination) => maybeNumber(at(termination, "assigned_object_id")));
  const named = netbox
    .list(path)
    .filter((object) => !isAbsent(at(object, "l2vpn_termination")))
    .map((object) => maybeNumber(at(object, "id")));
  return [...new Set([...listed, ...named])].filter((id) => id !== undefined);
}

const hasSegment = ({ site, ports }: Device, { sites, vlan }: Segment): boolean =>
  (site === undefined || sites === undefined || sites.includes(site)) &&
  ports.some((port) => carries(port.vlans, vlan) === "yes");

function joined(attached: readonly PortVlans[], extended: readonly number[]): PortVlans {
  const trunks = new Set(extended);
  for (const vlans of attached) {
    if (vlans.kind === "unknown") return vlans;
    if (vlans.kind === "access") {
      trunks.add(vlans.tag);
      continue;
    }
    if (vlans.trunks === "all") return { kind: "trunk", trunks: "all" };
    for (const vlan of [...vlans.trunks, ...(vlans.native === undefined ? [] : [vlans.native])]) trunks.add(vlan);
  }
  return { kind: "trunk", trunks: [...trunks].toSorted((a, b) => a - b) };
}
