/**
 * Compares the teaming of ESXi port groups with the switch ports. IP hash needs one static channel, and the other
 * policies need none (vSphere Networking, "Route Based on IP Hash").
 */
import { bridgeName, endName } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import type { Teaming } from "@trunkline/importers";
import { grouped, listText } from "@trunkline/model";
import type { ReportSources } from "../data/sources.ts";
import { settingsAt, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

export function teamingFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const { teaming = [] } = sources;
  const teams = grouped(teaming, ({ host, usesIpHash, activeUplinks }) => [host, usesIpHash, activeUplinks].join("\n"));
  const used = new Set(index.fabric.endpoints.flatMap(({ nics }) => nics.map(({ network }) => network)));
  const silent = teaming.filter(({ network, notifiesSwitches }) => notifiesSwitches === false && used.has(network));
  return [
    ...[...teams.values()].flatMap((groups) => channelFinding(index, sources, groups) ?? []),
    ...[...grouped(silent, ({ network }) => network)].map(([network, own]): SettingFinding => ({
      ...warning,
      rule: "announce",
      subjects: [network, ...own.map(({ host }) => host)],
      message: `Notify Switches is off for port group "${network}" on ${listText(own.map(({ host }) => host))}: a VM that migrates there is unreachable until it sends a frame`,
      advice: "turn Notify Switches on, unless these VMs use Microsoft's load balancing in unicast mode",
    })),
  ];
}

function channelFinding(
  index: FabricIndex,
  sources: ReportSources,
  groups: readonly Teaming[],
): SettingFinding | undefined {
  const [first] = groups;
  if (first?.usesIpHash === undefined) return undefined;
  const { host, usesIpHash, isDistributed, activeUplinks } = first;
  const cables = index
    .linksOf(host)
    .filter(
      ({ near, far, nearPort, farPort }) =>
        activeUplinks.includes(near.port) &&
        settingsAt(sources, far) !== undefined &&
        nearPort?.isEnabled !== false &&
        farPort?.isEnabled !== false,
    );
  const channels = new Set(
    cables.map(({ id, far, farPort }) => `${bridgeName(index, far.device)}/${farPort?.lag ?? id}`),
  );
  const modes = cables.map(({ far }) => settingsAt(sources, far)?.own.channelMode);
  const found = (fault: string, advice: string): SettingFinding => ({
    ...warning,
    rule: "teaming",
    subjects: [...cables.map(({ far }) => endName(far)), host],
    message: `${host} ${usesIpHash ? "uses" : "does not use"} IP hash for ${listText(groups.map(({ network }) => network))}, but ${listText(cables.map(({ far }) => endName(far)))} ${fault}: some connections fail`,
    advice,
  });
  if (cables.length < 2) return undefined;
  if (usesIpHash && channels.size > 1)
    return found(
      "do not form one port-channel",
      "route by the originating port, or put the ports into one static port-channel",
    );
  if (!isDistributed && modes.some((mode) => mode === "active" || mode === "passive"))
    return found("use LACP, which a standard switch lacks", "use a static port-channel with IP hash, or neither");
  if (!usesIpHash && channels.size < cables.length && modes.includes("on"))
    return found("form a static port-channel", "use IP hash, or dissolve the port-channel");
  return undefined;
}
