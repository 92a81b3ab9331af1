import type { HostName, HostProfile, NetworkDevice } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { listText, portRowsOf } from "../../network/port-rows.ts";
import { PortTable } from "../../network/port-table.tsx";
import { speed, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

/** The uplinks of a host in the fabric, and its interfaces as its operating system reports them. */
export function Network({ host, profile }: { readonly host: HostName; readonly profile: HostProfile | undefined }) {
  const fabric = useAnswer("fabric.show", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Network" beside={<ScreenLink to={`/?at=${encodeURIComponent(host)}`}>Show on map</ScreenLink>}>
      <div className="tl-host__network">
        <AnswerView answer={fabric} name="network">
          {({ fabric: known }) => {
            const uplinks = portRowsOf(known, host).filter(({ peer }) => peer !== undefined);
            return uplinks.length === 0 ? (
              <p className="tl-subtle">
                The switch ports of this host are unknown. To check their VLANs, add the switches under{" "}
                <ScreenLink to="/switches">Switches</ScreenLink>, and run lldpd on the host.
              </p>
            ) : (
              <>
                <h3>Uplinks</h3>
                <PortTable device={host} rows={uplinks} />
              </>
            );
          }}
        </AnswerView>
        {profile !== undefined && <Interfaces profile={profile} />}
      </div>
    </Panel>
  );
}

interface Interface extends NetworkDevice {
  readonly vlans: readonly number[];
}

/** The host's ends of the NICs of VMs and containers. */
const ofGuests: ReadonlySet<string | undefined> = new Set(["tun", "macvtap"]);

function Interfaces({ profile: { name: host, network } }: { readonly profile: HostProfile }) {
  if (!network.known) return <p className="tl-subtle">The interfaces could not be read: {network.why}.</p>;
  const ports = new Map(network.value.bridges.flatMap((bridge) => bridge.ports.map((port) => [port.name, port])));
  const rows = network.value.devices
    .filter(({ name, kind }) => name !== "lo" && name !== "ovs-system" && !ofGuests.has(kind))
    .map((device): Interface => {
      const { untagged, tagged = [] } = ports.get(device.name) ?? {};
      return {
        ...device,
        vlans: [...new Set([device.vlan, untagged, ...tagged])].filter((vlan) => vlan !== undefined),
      };
    });
  return (
    <>
      <h3>Interfaces</h3>
      <DataTable
        caption={`Interfaces of ${host}`}
        exportAs={`interfaces-${host}`}
        columns={columns}
        rows={rows}
        keyOf={({ name }) => name}
      />
    </>
  );
}

const kindNames: Readonly<Record<string, string>> = {
  bridge: "Bridge",
  bond: "Bond",
  vlan: "VLAN",
  openvswitch: "Open vSwitch",
};

const columns: readonly Column<Interface>[] = [
  { title: "Interface", cell: ({ name }) => <strong>{name}</strong> },
  {
    title: "Type",
    cell: ({ kind, lower }) =>
      `${kind === undefined ? "NIC" : (kindNames[kind] ?? kind)}${lower === undefined ? "" : ` on ${lower}`}`,
  },
  {
    title: "State",
    cell: ({ isUp }) => (isUp ? <StateLabel status="success">Up</StateLabel> : <StateLabel>Down</StateLabel>),
  },
  { title: "Member of", cell: ({ master }) => master ?? unknown },
  { title: "VLANs", cell: ({ vlans }) => (vlans.length === 0 ? unknown : listText(vlans)) },
  {
    title: "Addresses",
    cell: ({ addresses }) =>
      addresses.map(({ address, prefixLength }) => `${address}/${prefixLength}`).join(", ") || unknown,
  },
  { title: "MAC address", cell: ({ mac }) => mac ?? unknown },
  { title: "MTU", isNumber: true, cell: ({ mtu }) => mtu },
  { title: "Speed", isNumber: true, cell: ({ speedBps }) => speed(speedBps) },
];
