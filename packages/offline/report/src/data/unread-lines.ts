/** Finds the lines on the path of a VLAN that the importer has not understood, and groups all such lines by command. */
import { bridgeName, carries, devicesOnWay, hasVlan } from "@trunkline/fabric";
import type { FabricIndex, NicState } from "@trunkline/fabric";
import type { UnreadLine } from "@trunkline/importers";
import { settingsAt } from "../settings/setting-finding.ts";
import type { ReportSources, SourcePlace } from "./sources.ts";

export interface PlacedLine extends UnreadLine {
  readonly device: string;
  readonly place: SourcePlace;
}

export interface UnreadCommand {
  /** The first keywords of the lines. */
  readonly command: string;
  /** The user has declared the lines harmless, so they make no cell unknown. */
  readonly isAccepted: boolean;
  readonly devices: readonly string[];
  readonly places: readonly SourcePlace[];
}

const placedLines = ({ switches }: ReportSources): readonly PlacedLine[] =>
  [...(switches?.unreadLines ?? [])].flatMap(([device, lines]) =>
    lines.map((one) => ({
      ...one,
      device,
      place: { file: one.file ?? switches?.configs.get(device)?.file ?? "", line: one.line },
    })),
  );

export const isAccepted = ({ accepted = [] }: ReportSources, { command }: Pick<UnreadLine, "command">): boolean =>
  accepted.includes(command);

/** Leaves out the accepted lines. */
export const unreadLinesOf = (sources: ReportSources): readonly PlacedLine[] =>
  placedLines(sources).filter((line) => !isAccepted(sources, line));

/** The command with the most lines comes first. */
export const unreadCommands = (sources: ReportSources): readonly UnreadCommand[] =>
  [...Map.groupBy(placedLines(sources), ({ command }) => command)]
    .map(([command, lines]) => ({
      command,
      isAccepted: isAccepted(sources, { command }),
      devices: [...new Set(lines.map(({ device }) => device))],
      places: [...new Map(lines.map(({ place }) => [`${place.file}:${place.line}`, place])).values()],
    }))
    .toSorted((left, right) => right.places.length - left.places.length);

export const unreadText = ({ device, text, command, place }: PlacedLine): string =>
  `${device} ${text} ("${command}", ${place.file}:${place.line})`;

export const concerns = ({ vlans }: UnreadLine, vlan: number): boolean => vlans === undefined || hasVlan(vlans, vlan);

/** @param state the state of a connected NIC of the segment. */
export type LineFinder = (segment: string, state: NicState) => PlacedLine | undefined;

/** A filter drops frames without making spanning tree choose another link, so a second path does not remove the doubt. */
export function lineFinder(index: FabricIndex, sources: ReportSources): LineFinder {
  const lines = unreadLinesOf(sources).flatMap((line) => {
    const cables = index
      .linksOf(line.device)
      .filter(({ near }) => line.port === near.port || line.port === settingsAt(sources, near)?.logical.name);
    return line.port !== undefined && cables.length === 0 ? [] : [{ ...line, cables }];
  });
  if (lines.length === 0) return () => undefined;
  const byBridge = Map.groupBy(lines, ({ device }) => bridgeName(index, device));
  return (segment, state) => {
    const { host, uplinks } = state;
    const vlan = index.vlanOf(segment, host) ?? 0;
    const exits = index
      .linksOf(host)
      .filter(
        ({ id, nearPort }) =>
          uplinks?.open.some(
            ({ link }) => link.id === id || (nearPort?.lag !== undefined && link.nearPort?.lag === nearPort.lag),
          ) !== false,
      );
    const path = new Set(
      [...devicesOnWay(index, segment, state)]
        .filter((device) => index.device(device)?.kind !== "host")
        .map((device) => bridgeName(index, device)),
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
