import type { MoveVerdict } from "@trunkline/scheduler";
import { TrunklineError, unknownsOf } from "@trunkline/model";
import type { CheckResult, HostCompatibility, HostName, Obstacle, VmObservation } from "@trunkline/model";
import { uriOfHost } from "@trunkline/ports";
import { defaultMoveOptions, moveVerdicts } from "../moves/planned-verdict.ts";
import type { VerdictOptions } from "../moves/planned-verdict.ts";

/**
 * Runs the same checks as a migration of each VM, and changes nothing.
 * @throws host.unknown; usage.invalid if both names are the same host.
 */
export async function compatibilityOf(
  context: VerdictOptions,
  host: HostName,
  other: HostName,
  signal: AbortSignal,
): Promise<HostCompatibility> {
  for (const name of [host, other]) uriOfHost(context.world, name);
  if (host === other)
    throw new TrunklineError("usage.invalid", `${host} cannot be compared with itself. Choose another host`);
  const vms = context.snapshot.vms.filter((vm) => vm.host === host && vm.power === "running" && !vm.isLastSeen);
  const verdicts = moveVerdicts(context, defaultMoveOptions, "operator");
  await verdicts.ask(
    vms.map((vm) => ({ vm, target: other })),
    signal,
  );
  const judged = vms.map((vm): JudgedVm => [vm, verdicts.of(vm.id, other)?.checks ?? []]);
  const movable = judged.filter(([, checks]) => checks.every(({ severity }) => severity !== "block"));
  const unknowns = unknownsOf(movable.map(([{ name }, checks]) => ({ vm: name, checks })));
  return { host, other, vms: vms.length, movable: movable.length, obstacles: obstaclesOf(judged), unknowns };
}

type JudgedVm = readonly [vm: Pick<VmObservation, "name">, checks: MoveVerdict["checks"]];

/**
 * Groups the obstacles of all VMs by check and severity. A check that warns for one VM and blocks another is listed
 * twice.
 */
export function obstaclesOf(judged: readonly JudgedVm[]): readonly Obstacle[] {
  const found = new Map<string, Obstacle>();
  for (const [{ name }, checks] of judged)
    for (const check of checks) {
      if (!isObstacle(check)) continue;
      const key = `${check.severity} ${check.rule}`;
      const { subject: _, ...text } = check;
      const { vms, ...known } = found.get(key) ?? { ...text, vms: [] };
      if (vms.at(-1) !== name) found.set(key, { ...known, vms: [...vms, name] });
    }
  return [...found.values()].toSorted(
    (one, next) => rank[one.severity] - rank[next.severity] || next.vms.length - one.vms.length,
  );
}

const rank = { block: 0, warn: 1, unknown: 2 } as const;

const isObstacle = (check: CheckResult): check is CheckResult & Pick<Obstacle, "severity"> => check.severity !== "pass";
