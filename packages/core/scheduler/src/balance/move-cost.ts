/**
 * Cost of a move in points of the score, to compare with its gain. A VM is slower while its memory is copied, and
 * stands still during the switch-over. The gain lasts for `horizonMs`. Pure.
 */
import { hardwarePoints } from "../placement/hardware.ts";
import type { MoveVerdict } from "../placement/place-vms.ts";
import type { BalanceCluster, BalanceHost } from "./cluster.ts";

/**
 * Points out of 100 that a VM loses while its memory is copied, because pages are sent repeatedly and both hosts need
 * CPU time. CloudSim 3.0.3 also assumes 10 %.
 */
const copyPoints = 10;
const pausePoints = 100;

export function moveCost(
  { predicted: { totalMs, downtimeMs } }: Pick<MoveVerdict, "predicted">,
  horizonMs: number,
): number {
  return (copyPoints * Math.max(0, totalMs - downtimeMs) + pausePoints * downtimeMs) / horizonMs;
}

/** Costs of targets on which a VM runs worse than now, whatever their load. undefined: all hosts are equally good. */
export function targetCostsOf({ hosts, vms }: BalanceCluster): ((vm: number, host: number) => number) | undefined {
  const [first] = hosts;
  const isSimilar = ({ node, slowDisks }: BalanceHost): boolean =>
    slowDisks === null && node.threads === first?.node.threads && node.memoryMiB === first.node.memoryMiB;
  if (hosts.every(isSimilar)) return undefined;
  return (index, host) => {
    const vm = vms[index];
    const source = hosts[vm?.host ?? host];
    const target = hosts[host];
    if (vm === undefined || source === undefined || target === undefined) return 0;
    return hardwarePoints([vm.vm, ...vm.others], source, target);
  };
}
