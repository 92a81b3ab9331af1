/** Turns the results of the harmless tests into the rows of a drill. Pure. */
import { missingNetworks, missingText } from "@trunkline/fabric";
import { countText, propertiesOf } from "@trunkline/model";
import type { CheckResult, Drill, DrillHost, DrillProof, HostName, NetworkMatrix } from "@trunkline/model";

export interface CheckedMove {
  readonly vm: string;
  readonly target: HostName;
  readonly checks: readonly CheckResult[];
}

const isBlock = ({ severity }: CheckResult): boolean => severity === "block";

/** Adds each rule once, because several VMs and tests can meet the same fault. */
export function withResult(row: DrillHost, proof: DrillProof | undefined, found: readonly CheckResult[]): DrillHost {
  const all = Map.groupBy(
    [...row.findings, ...found],
    ({ rule, severity, fix, message }) => `${rule} ${severity} ${fix ?? message}`,
  );
  const proven = found.length === 0 && proof !== undefined ? [...row.proven, proof] : row.proven;
  return { ...row, proven, findings: [...all.values()].flatMap((same) => same.slice(0, 1)) };
}

export function withMatrix(row: DrillHost, matrix: NetworkMatrix | undefined): DrillHost {
  const subject = row.host;
  const rule = "vlan-trunked";
  const missing = missingNetworks(matrix)
    .filter(({ host }) => host === subject)
    .map((gap): CheckResult => ({
      rule,
      severity: "block",
      subject,
      message: `${missingText(gap)}: ${gap.message}`,
      fix: gap.fix,
    }));
  const untested = (matrix?.networks ?? []).flatMap(({ label, cells }) =>
    cells
      .filter(({ host, state, isUnneeded }) => host === subject && state === "unknown" && isUnneeded !== true)
      .map(({ message, fix }): CheckResult => ({
        rule,
        severity: "unknown",
        subject,
        message: `${label}: ${message}`,
        fix,
      })),
  );
  const settings = matrix?.readiness.find(({ host }) => host === subject)?.checks;
  const withNetworks = withResult(row, matrix?.hosts.includes(subject) === true ? "networks" : undefined, [
    ...missing,
    ...untested,
  ]);
  const open = (settings ?? []).filter((check) => isBlock(check) || check.severity === "unknown");
  return withResult(withNetworks, settings && "settings", open);
}

/**
 * Returns the blocks that lie with the VM, like a local disk: those that it meets on each of its targets. With a single
 * target, only the kind of the block can show this.
 */
export function tiesOf(moves: readonly CheckedMove[]): readonly CheckResult[] {
  const isOfVm = ({ rule, isLocalDisk }: CheckResult): boolean =>
    isLocalDisk === true || propertiesOf(rule).cause === "vm";
  return [...Map.groupBy(moves, ({ vm }) => vm)].flatMap(([vm, [first, ...others]]) =>
    (first?.checks ?? [])
      .filter((block) => isBlock(block) && (others.length > 0 || isOfVm(block)))
      .filter((block) => others.every(({ checks }) => checks.some((one) => isBlock(one) && one.rule === block.rule)))
      .map((block) => ({ ...block, subject: vm })),
  );
}

export function withVms(row: DrillHost, moves: readonly CheckedMove[], ties: readonly CheckResult[]): DrillHost {
  const own = moves.filter(({ target }) => target === row.host);
  const blocks = own.flatMap(({ vm, checks }) =>
    checks
      .filter((check) => isBlock(check) && !ties.some(({ subject, rule }) => subject === vm && rule === check.rule))
      .map((check) => ({ ...check, message: `${vm} cannot migrate to ${row.host}: ${check.message}` })),
  );
  const oneOfEachRule = [...Map.groupBy(blocks, ({ rule }) => rule).values()].flatMap((same) => same.slice(0, 1));
  return withResult(row, own.some(({ checks }) => !checks.some(isBlock)) ? "vms" : undefined, oneOfEachRule);
}

export function endOf({ hosts }: Pick<Drill, "hosts">): Pick<Drill, "state" | "step"> {
  const failed = hosts.filter(({ findings }) => findings.some(isBlock));
  const open = hosts.filter(({ findings, proven }) => findings.length > 0 || !proven.includes("migration"));
  const all = countText(hosts.length, "host");
  if (failed.length > 0) return { state: "failed", step: `${failed.length} of ${all} failed` };
  if (open.length > 0) return { state: "incomplete", step: `${open.length} of ${all} could not be tested completely` };
  if (!hosts.some(({ proven }) => proven.includes("cancel")))
    return { state: "incomplete", step: "no migration could be cancelled in time" };
  return { state: "passed", step: `all ${all} passed` };
}
