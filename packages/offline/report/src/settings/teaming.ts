/** Reports the ESXi port groups whose teaming does not fit the saved configurations of their switch ports. */
import { channelFault, notifyFault, unequalSettings } from "@trunkline/fabric";
import type { EqualSetting, FabricIndex, Teaming } from "@trunkline/fabric";
import type { ReportSources } from "../data/sources.ts";
import { settingsAt, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

export function teamingFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const { teaming = [] } = sources;
  const teams = Map.groupBy(teaming, ({ host, usesIpHash, activeUplinks }) =>
    [host, usesIpHash, activeUplinks].join("\n"),
  );
  const used = new Set(index.fabric.endpoints.flatMap(({ nics }) => nics.map(({ network }) => network)));
  const silent = teaming.filter(({ network, notifiesSwitches }) => notifiesSwitches === false && used.has(network));
  const faults = [...teams.values()].flatMap(
    (groups) => channelFault(index, groups, ({ far }) => settingsAt(sources, far)?.own) ?? [],
  );
  return [
    ...unequalTeaming(
      index,
      sources,
      teaming.filter(({ network }) => used.has(network)),
    ),
    ...faults.map((fault): SettingFinding => ({ ...warning, rule: "teaming", ...fault })),
    ...[...Map.groupBy(silent, ({ network }) => network)].map(([network, own]): SettingFinding => ({
      ...warning,
      rule: "announce",
      ...notifyFault(
        network,
        own.map(({ host }) => host),
      ),
    })),
  ];
}

const teamingRows: readonly EqualSetting<Teaming>[] = [
  {
    name: "teaming policy",
    read: ({ usesIpHash }) =>
      usesIpHash === undefined ? undefined : usesIpHash ? '"IP hash"' : '"one uplink for each VM"',
    effect: "if the switch ports of these hosts are alike, some connections fail",
  },
];

/** Hosts may differ if each fits its switch ports, so only clusters with unknown ports are compared. */
function unequalTeaming(
  index: FabricIndex,
  sources: ReportSources,
  teaming: readonly Teaming[],
): readonly SettingFinding[] {
  const byHost = Map.groupBy(teaming, ({ host }) => host);
  const isChecked = ({ host, activeUplinks }: Teaming): boolean =>
    activeUplinks.length === 1 ||
    (activeUplinks.length > 0 &&
      activeUplinks.every((uplink) =>
        index.linksOf(host).some(({ near, far }) => near.port === uplink && settingsAt(sources, far) !== undefined),
      ));
  return index.fabric.clusters.flatMap(({ hosts }) => {
    const all = hosts.flatMap((name) => (byHost.get(name) ?? []).map((one) => ({ ...one, name })));
    return [...Map.groupBy(all, ({ network }) => network)].flatMap(([network, own]) =>
      unequalSettings(`port group "${network}"`, own, teamingRows)
        .filter(({ members }) => !members.every(isChecked))
        .map(({ finding }): SettingFinding => ({
          ...finding,
          rule: "teaming",
          subjects: [network, ...finding.subjects],
          cause: finding.evidence.join(),
          explains: () => false,
        })),
    );
  });
}
