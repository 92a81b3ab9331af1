/** Sums up the findings. The absence of findings counts as good only if the whole network is known. */
import { badVerdict, goodVerdict, notChecked } from "@trunkline/model";
import type { MatrixCell, MatrixRow, NetworkMatrix, StatusVerdict } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { endName } from "../ports.ts";
import { countText, listText } from "../words.ts";
import { checkFabric } from "./check.ts";
import type { Finding } from "./finding.ts";

export const isCriticalFinding = ({ severity, certainty }: Finding): boolean =>
  severity === "block" && certainty === "yes";

export interface NetworkGaps {
  /** Devices that could not be read. */
  readonly unread?: readonly string[];
  readonly isDocumentIgnored?: boolean;
  readonly matrix?: NetworkMatrix | undefined;
}

export function networkVerdict(index: FabricIndex, gaps: NetworkGaps = {}): StatusVerdict {
  const findings = unsettledFindings(checkFabric(index), index, gaps.matrix);
  const critical = findings.filter(isCriticalFinding).length;
  const gap = gapOf(index, findings, gaps);
  if (critical > 0)
    return {
      ...badVerdict(`${countText(critical, "critical problem")}${gap === null ? "" : `; ${gap}`}`),
      isCritical: true,
    };
  const [first, ...more] = missingNetworks(gaps.matrix);
  if (first !== undefined)
    return {
      ...badVerdict(`${missingText(first)}${more.length === 0 ? "" : `; ${countText(more.length, "more gap")}`}`),
      ...([first, ...more].some(({ cutOff = [] }) => cutOff.length > 0) && { isCritical: true }),
    };
  if (gap !== null) return notChecked(gap);
  const warnings = findings.filter(({ severity }) => severity === "warn").length;
  return goodVerdict(warnings === 0 ? "no problems found" : `no critical problems, ${countText(warnings, "warning")}`);
}

function gapOf(
  index: FabricIndex,
  findings: readonly Finding[],
  { unread = [], isDocumentIgnored = false, matrix }: NetworkGaps,
): string | null {
  const { devices, links } = index.fabric;
  if (unread.length > 0) return `could not read ${listText(unread.toSorted())}`;
  if (isDocumentIgnored) return "the fabric document could not be used";
  if (devices.length === 0) return "nothing could be checked, because no host or switch is known";
  if (matrix !== undefined && provesAll(matrix, index))
    return uncertaintyOf(findings.filter(({ rule }) => rule !== "vlan-path" && rule !== "move-network"));
  if (links.length === 0) return "no link is known, so the paths between the hosts are unknown";
  const ends = links.flatMap(({ a, b }) => [a, b]);
  const linked = new Set(ends.map(({ device }) => device));
  const apart = devices.flatMap(({ name, kind }) => (kind === "host" && !linked.has(name) ? [name] : []));
  if (apart.length > 0) return `no link of ${listText(apart)} is known`;
  const unknown = ends.filter(
    (end) => index.device(end.device)?.kind === "switch" && index.port(end)?.vlans.kind === "unknown",
  );
  if (unknown.length > 0) return `the VLANs of ${listText(unknown.map(endName))} are unknown`;
  const assumed = ends.filter((end) => index.port(end)?.knowledge === "assumed" && index.port(end)?.isRouted !== true);
  if (assumed.length > 0) return `the VLANs of ${listText(assumed.map(endName))} are only assumed`;
  return uncertaintyOf(findings);
}

/** Leaves out the doubts about the unknown switch ports of Proxmox nodes, if packets have tested all their networks. */
export function unsettledFindings<One extends Pick<Finding, "rule" | "certainty">>(
  findings: readonly One[],
  index: FabricIndex,
  matrix: NetworkMatrix | undefined,
): readonly One[] {
  if (matrix?.networks.some(({ manager }) => manager !== undefined) !== true || !provesAll(matrix, index))
    return findings;
  return findings.filter(({ rule, certainty }) => rule !== "vlan-path" || certainty !== "unknown");
}

/** Returns the networks that a host lacks although VMs may need them there. */
export const missingNetworks = (
  matrix: NetworkMatrix | undefined,
): readonly (MatrixCell & Pick<MatrixRow, "id" | "label">)[] =>
  (matrix?.networks ?? []).flatMap(({ id, label, cells }) =>
    cells.flatMap((cell) => (cell.vms.length > 0 ? [{ ...cell, id, label }] : [])),
  );

export const missingText = ({
  label,
  host,
  mtu,
}: Pick<MatrixCell, "host" | "mtu"> & Pick<MatrixRow, "label">): string =>
  `${label} does not reach ${host}${mtu === undefined ? "" : ` with an MTU of ${mtu}`}`;

/** True if the matrix has an answer for every host and network, so that the switches need not be known. */
const provesAll = ({ hosts, networks }: NetworkMatrix, { fabric }: FabricIndex): boolean =>
  networks.every(({ cells, vms }) =>
    cells.every(
      ({ state, isUnneeded = false }) => state === "ok" || isUnneeded || (state === "missing" && vms.length > 0),
    ),
  ) && fabric.endpoints.every(({ kind, device }) => kind !== "vm" || hosts.some((host) => host === device));

function uncertaintyOf(findings: readonly Finding[]): string | null {
  const uncertain = findings.filter(({ severity, certainty }) => severity !== "info" && certainty === "unknown").length;
  return uncertain === 0 ? null : `${countText(uncertain, "possible problem")} could not be confirmed or ruled out`;
}
