/** The settings that the hosts of a cluster must share, for the rules move-network and port-group. */
import { formatPrefix } from "../address/format.ts";
import { parsePrefix } from "../address/ip.ts";
import { hostAdapters } from "../connection/host-adapters.ts";
import type { HostAdapter } from "../connection/host-adapters.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Cluster, NamedNetwork, Port } from "../fabric.ts";
import { unequalSettings } from "./equal-settings.ts";
import type { EqualSetting } from "./equal-settings.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";

const adapterSettings: readonly EqualSetting<HostAdapter & { readonly isBridged: boolean }>[] = [
  { name: "MTU", read: ({ mtu }) => mtu, effect: "migrations between these hosts can fail" },
  {
    name: "subnet",
    read: ({ address, isBridged }) => {
      const prefix = parsePrefix(address);
      return !isBridged || prefix === undefined || prefix.length >= 32 ? undefined : formatPrefix(prefix);
    },
    effect: "no known router connects them",
  },
];

type PortGroupSetting = EqualSetting<{ readonly network: NamedNetwork; readonly ports: readonly Port[] }>;

const switchMtu: PortGroupSetting = {
  name: "uplink MTU",
  read: ({ network, ports }) => ports.find(({ bridge }) => bridge !== undefined && bridge === network.bridge)?.mtu,
  effect: "the larger frames are lost on some hosts",
};

const policySetting = (key: string): PortGroupSetting => ({
  name: `${key} policy`,
  read: ({ network }) => network.policy?.[key],
  effect: "a VM that depends on this policy loses traffic after a migration",
});

export const clusterSettings = (index: FabricIndex): readonly Finding[] =>
  ordered(index).clusters.flatMap((cluster) => [
    ...unequalAdapters(index, cluster),
    ...unequalPortGroups(index, cluster),
  ]);

function unequalAdapters(index: FabricIndex, { name, hosts }: Cluster): readonly Finding[] {
  const adapters = hostAdapters(index, hosts.toSorted()).filter(({ isMigration }) => isMigration);
  const isBridged = adapters.every(
    ({ segment }) => segment === adapters[0]?.segment && index.gatewaysIn(segment).length === 0,
  );
  const group = adapters.map((adapter) => ({ ...adapter, name: adapter.host, isBridged }));
  return unequalSettings("the migration adapter", group, adapterSettings).map(({ finding }) => ({
    ...finding,
    rule: "move-network",
    subjects: [...finding.subjects, name],
  }));
}

/** A difference in a port group without VMs is only a note. */
function unequalPortGroups(index: FabricIndex, { hosts }: Cluster): readonly Finding[] {
  const all = hosts.toSorted().flatMap((name) => {
    const { networks = [], ports = [] } = index.device(name) ?? {};
    return networks.map((network) => ({ name, network, ports }));
  });
  const hasVms = (label: string): boolean =>
    hosts.some((host) => index.endpointsAt(host).some(({ nics }) => nics.some(({ network }) => network === label)));
  return [...Map.groupBy(all, ({ network }) => network.name)].flatMap(([label, group]) => {
    const keys = new Set(group.flatMap(({ network }) => Object.keys(network.policy ?? {})));
    return unequalSettings(`port group "${label}"`, group, [switchMtu, ...[...keys].map(policySetting)]).map(
      ({ finding, setting }): Finding => ({
        ...finding,
        rule: "port-group",
        severity: hasVms(label) ? "warn" : "info",
        subjects: [label, ...finding.subjects],
        advice: `use the same ${setting.name} on all hosts of the cluster`,
      }),
    );
  });
}
