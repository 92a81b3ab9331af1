/** Reports the ESXi port groups whose teaming does not fit the saved configurations of their switch ports. */
import { channelFault, notifyFault } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { grouped } from "@trunkline/model";
import type { ReportSources } from "../data/sources.ts";
import { settingsAt, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

export function teamingFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const { teaming = [] } = sources;
  const teams = grouped(teaming, ({ host, usesIpHash, activeUplinks }) => [host, usesIpHash, activeUplinks].join("\n"));
  const used = new Set(index.fabric.endpoints.flatMap(({ nics }) => nics.map(({ network }) => network)));
  const silent = teaming.filter(({ network, notifiesSwitches }) => notifiesSwitches === false && used.has(network));
  const faults = [...teams.values()].flatMap(
    (groups) => channelFault(index, groups, ({ far }) => settingsAt(sources, far)?.own) ?? [],
  );
  return [
    ...faults.map((fault): SettingFinding => ({ ...warning, rule: "teaming", ...fault })),
    ...[...grouped(silent, ({ network }) => network)].map(([network, own]): SettingFinding => ({
      ...warning,
      rule: "announce",
      ...notifyFault(
        network,
        own.map(({ host }) => host),
      ),
    })),
  ];
}
