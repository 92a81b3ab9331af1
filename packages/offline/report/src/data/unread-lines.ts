/** Finds the lines on the path of a VLAN that the importer has not understood. */
import { bridgeName, carries, hasVlan, vlanReach } from "@trunkline/fabric";
import type { FabricIndex, LinkView } from "@trunkline/fabric";
import type { UnreadLine } from "@trunkline/importers";
import { grouped } from "@trunkline/model";
import { settingsAt } from "../settings/setting-finding.ts";
import type { ReportSources, SourcePlace } from "./sources.ts";

export interface PlacedLine extends UnreadLine {
  readonly device: string;
  readonly place: SourcePlace;
}

export const unreadLinesOf = ({ switches }: ReportSources): readonly PlacedLine[] =>
  [...(switches?.unreadLines ?? [])].flatMap(([device, lines]) =>
    lines.map((one) => ({
      ...one,
      device,
      place: { file: one.file ?? switches?.configs.get(device)?.file ?? "", line: one.line },
    })),
  );

export const unreadText = ({ device, text, place }: PlacedLine): string =>
  `${device} ${text} (${place.file}:${place.line})`;

export const concerns = ({ vlans }: UnreadLine, vlan: number): boolean => vlans === undefined || hasVlan(vlans, vlan);

/** @param uplinks one link of each group by which the NIC leaves the host. Default: all. */
export type LineFinder = (
  segment: string,
  host: string,
  goal: string,
  uplinks?: readonly LinkView[],
) => PlacedLine | undefined;

/** A filter drops frames without making spanning tree choose another link, so a second path does not remove the doubt. */
export function lineFinder(index: FabricIndex, sources: ReportSources): LineFinder {
  const lines = unreadLinesOf(sources).flatMap((line) => {
    const cables = index
      .linksOf(line.device)
      .filter(({ near }) => line.port === near.port || line.port === settingsAt(sources, near)?.logical.name);
    return line.port !== undefined && cables.length === 0 ? [] : [{ ...line, cables }];
  });
  if (lines.length === 0) return () => undefined;
  const byBridge = grouped(lines, ({ device }) => bridgeName(index, device));
  return (segment, host, goal, uplinks) => {
    const vlan = index.vlanOf(segment, host) ?? 0;
    const exits = index
      .linksOf(host)
      .filter(
        ({ id, nearPort }) =>
          uplinks?.some(
            (one) => one.id === id || (nearPort?.lag !== undefined && one.nearPort?.lag === nearPort.lag),
          ) !== false,
      );
    const devices = exits.flatMap(({ far }) => {
      const reach = vlanReach(index, vlan, far.device, goal);
      return reach.kind === "reached" ? reach.path : [];
    });
    const path = new Set(
      devices.filter((device) => index.device(device)?.kind !== "host").map((device) => bridgeName(index, device)),
    );
    return [...path]
      .flatMap((bridge) => byBridge.get(bridge) ?? [])
      .find(
        (line) =>
          concerns(line, vlan) &&
          (line.port === undefined ||
            line.cables.some(
              ({ id, far, nearPort }) =>
                nearPort !== undefined &&
                carries(nearPort.vlans, vlan) !== "no" &&
                (path.has(bridgeName(index, far.device)) || exits.some((exit) => exit.id === id)),
            )),
      );
  };
}
