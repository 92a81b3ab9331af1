/** Alarms about hosts that lack a network, or that would block VMs for another reason. */
import { missingNetworks, missingText } from "@trunkline/fabric";
import { migrationNetworkId } from "@trunkline/migration";
import { listText } from "@trunkline/model";
import type { HostName, NetworkMatrix } from "@trunkline/model";
import { critical, warning } from "./untitled.ts";
import type { Untitled } from "./untitled.ts";

const limits = {
  /** A host that lacks more networks has one alarm for all of them. */
  alarmsOfHost: 3,
} as const;

type Gap = ReturnType<typeof missingNetworks>[number];

/** @param others a gap gets no alarm of its own if one of these reports it. */
export function matrixAlarms(matrix: NetworkMatrix | undefined, others: readonly Untitled[]): readonly Untitled[] {
  const isReported = ({ host, cutOff = [], testedAt }: Gap): boolean =>
    others.some(({ kind, vms = [], ...alarm }) =>
      kind === "host-cut-off"
        ? alarm.host === host
        : kind === "network-fault" && testedAt === undefined && cutOff.some((vm) => vms.includes(vm)),
    );
  // The alarms of a manager report the gaps of its nodes, together with the rules that keep HA away from them.
  const own = matrix && { ...matrix, networks: matrix.networks.filter(({ manager }) => manager === undefined) };
  const gaps = missingNetworks(own).filter((gap) => !isReported(gap));
  const missing = [...Map.groupBy(gaps, ({ host }) => host)].flatMap(([host, all]) =>
    (all.length > limits.alarmsOfHost ? [all] : all.map((gap) => [gap])).flatMap((some) => gapAlarm(host, some)),
  );
  const notReady = (matrix?.readiness ?? []).flatMap(({ host, checks }) => {
    const why = checks
      .filter(({ severity }) => severity === "block")
      .map(withFix)
      .join("; ");
    return why === ""
      ? []
      : [{ ...warning("host-not-ready", host), title: `some VMs cannot migrate to ${host}`, why, since: null, host }];
  });
  return [...missing, ...notReady];
}

function gapAlarm(host: HostName, gaps: readonly Gap[]): readonly Untitled[] {
  const [first, ...more] = gaps;
  if (first === undefined) return [];
  const vms = [...new Set(gaps.flatMap((gap) => gap.vms))];
  const cutOff = [...new Set(gaps.flatMap((gap) => gap.cutOff ?? []))];
  const effect =
    first.id === migrationNetworkId
      ? `no VM can migrate to ${host}`
      : cutOff.length > 0
        ? `${listText(cutOff)} on ${host} may be cut off`
        : `${listText(vms)} cannot migrate to ${host}`;
  const isOne = more.length === 0;
  return [
    {
      ...(cutOff.length > 0 ? critical : warning)("network-missing", isOne ? `${host} ${first.id}` : host),
      title: isOne ? missingText(first) : `${first.label} and ${more.length} more networks do not reach ${host}`,
      why: `${effect}: ${withFix(first)}`,
      since: null,
      host,
      vms,
    },
  ];
}

const withFix = ({ message, fix }: Pick<Gap, "message" | "fix">): string =>
  fix === undefined ? message : `${message}. Fix: ${fix}`;
