import { isOlder, versionText } from "@trunkline/model";
import type { CheckResult, Version } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import { versionRules } from "./version-rules.ts";
import type { AffectedReleases, VersionRule } from "./version-rules.ts";

/** For migrations that no person requested by name. QEMU supports migration only to the same or a newer version. */
export function olderQemu({ vm, source, target, sourceHost, targetHost }: MoveFacts): readonly CheckResult[] {
  if (!sourceHost.known || !targetHost.known) return [];
  const [from, to] = [sourceHost.value.hypervisorVersion, targetHost.value.hypervisorVersion];
  if (!isOlder(to, from)) return [];
  const message = `${target} has QEMU ${versionText(to)}, which is older than ${versionText(from)} on ${source}: Trunkline does not migrate ${vm.name} there on its own`;
  const fix = `upgrade QEMU on ${target}; or migrate the VM yourself; or set balance.olderQemu: true`;
  return [{ rule: "qemu-older", severity: "block", subject: vm.name, message, fix }];
}

export const knownProblems = (facts: MoveFacts): readonly CheckResult[] =>
  versionRules.flatMap((row) => {
    const result = judge(facts, row);
    return result === undefined ? [] : [{ rule: row.rule, subject: facts.vm.name, ...result }];
  });

function judge(facts: MoveFacts, row: VersionRule): Omit<CheckResult, "rule" | "subject"> | undefined {
  const applies = row.applies(facts);
  if (applies === false) return undefined;
  const found = row.releases.map((affected) => ({ affected, version: versionOn(facts, affected) }));
  if (found.some(({ affected, version }) => version !== undefined && !isAffected(affected, version))) return undefined;
  const unreported = found.filter(({ version }) => version === undefined).map(({ affected }) => affected);
  const fix = row.fix(facts);
  const problem = typeof row.problem === "string" ? row.problem : row.problem(facts);
  if (unreported.length > 0) {
    const hosts = [...new Set(unreported.map(({ end }) => facts[end]))].join(" and ");
    const programs = [...new Set(unreported.map(({ program }) => program))].join(" and ");
    const message = `${hosts} did not report its version of ${programs}. Some versions have this problem: ${problem}`;
    return { severity: "unknown", message, fix };
  }
  const releases = found.map(
    ({ affected, version }) =>
      `${affected.program} ${version === undefined ? "" : versionText(version)} on ${facts[affected.end]}`,
  );
  const message = releases.length === 0 ? problem : `${releases.join(" and ")}: ${problem}`;
  return applies === "unknown"
    ? { severity: "unknown", message: `${message}; it is unknown whether this affects the VM`, fix }
    : { severity: row.severity, message, fix };
}

function versionOn(facts: MoveFacts, { end, program }: AffectedReleases): Version | undefined {
  const host = end === "source" ? facts.sourceHost : facts.targetHost;
  const isUnread = end === "source" && program === "QEMU" && facts.emulator?.known === false;
  if (!host.known || isUnread) return undefined;
  return program === "QEMU" ? host.value.hypervisorVersion : host.value.libvirtVersion;
}

const isAffected = ({ since, fixedIn }: AffectedReleases, version: Version): boolean =>
  (fixedIn === undefined || isOlder(version, fixedIn)) && (since === undefined || !isOlder(version, since));
