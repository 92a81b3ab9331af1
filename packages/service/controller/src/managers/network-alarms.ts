/** Finds the VMs of a manager's cluster that are cut off, or would be on another host. Pure. */
import { indexFabric, withManagedCluster } from "@trunkline/fabric";
import type { Fabric, Finding } from "@trunkline/fabric";
import { checkManagedNetwork, checkManagedNics } from "@trunkline/migration";
import type { CheckedCluster, NodeTests } from "@trunkline/migration";
import { countText, propertiesOf } from "@trunkline/model";
import type { Alarm, CheckResult, HostName, ManagedVm, ManagerReading, VmId } from "@trunkline/model";
import { preventions } from "./prevention.ts";

const limits = {
  /** VMs and reasons that one alarm names. */
  named: 5,
} as const;

/** A VM has changed its host. */
export interface Relocation {
  /** The last host on which the VM had no alarm. */
  readonly from: HostName;
  /** The NICs on that host. */
  readonly nics?: ManagedVm["nics"];
  readonly since: string;
}

export interface NetworkAlarms {
  readonly alarms: readonly Alarm[];
  /** Relocated VMs without an alarm. True if all their checks had a result. */
  readonly harmless: ReadonlyMap<VmId, boolean>;
}

type Problem = Pick<CheckResult, "message" | "fix">;

const isBlock = ({ severity }: CheckResult): boolean => severity === "block";
/** @param fabric contains the cluster of the reading. */
export function networkAlarms(
  fabric: Fabric,
  reading: ManagerReading,
  relocations: ReadonlyMap<VmId, Relocation>,
  tests?: NodeTests,
): NetworkAlarms {
  const cluster = { index: indexFabric(fabric), reading, tests };
  const running = reading.vms.filter(
    ({ power, wasRunning }) => wasRunning === true || power === "running" || power === "paused",
  );
  const effects = effectsOf(fabric, cluster, relocations);
  const alarms: Alarm[] = [];
  const harmless = new Map<VmId, boolean>();
  const connected: ManagedVm[] = [];
  const unchecked: CheckResult[] = [];
  for (const vm of running) {
    const checks = effects.get(vm.id);
    const moved = checks === undefined ? undefined : relocations.get(vm.id);
    const lost = checks?.filter((check) => isBlock(check) && propertiesOf(check.rule).cutsOff === true) ?? [];
    const present = checkManagedNics(cluster, vm, vm.host);
    const blocks = present.filter(isBlock);
    const cuts = [
      ...(lost.length > 0 ? lost : blocks.filter(({ rule }) => rule !== "node-address")),
      ...disconnected(vm, moved),
    ];
    const harms = blocks.filter(({ rule }) => rule === "node-address");
    if (harms.length > 0)
      alarms.push({
        id: `network-fault:node-address ${vm.id}`,
        kind: "network-fault",
        severity: "critical",
        title: `${vm.name} cuts its node ${vm.host} off from a VLAN`,
        why: whyOf(harms),
        since: null,
        host: vm.host,
      });
    unchecked.push(...present.filter(({ severity }) => severity === "unknown").slice(0, 1));
    const detours = checks?.filter(({ rule, severity }) => rule.startsWith("trombone") && isProblem(severity)) ?? [];
    const about = { since: moved?.since ?? null, ...(vm.isContainer !== true && { vm: vm.id }), host: vm.host };
    const cause = moved === undefined ? "" : ` since its migration from ${moved.from}`;
    if (cuts.length > 0) {
      const title = `${vm.name} is cut off from its network on ${vm.host}${cause}`;
      alarms.push({
        id: `vm-cut-off:${vm.id}`,
        kind: "vm-cut-off",
        severity: "critical",
        title,
        why: whyOf(cuts),
        ...about,
      });
      continue;
    }
    connected.push(vm);
    if (detours.length > 0) {
      const title = `the traffic of ${vm.name} on ${vm.host} takes a detour through another site${cause}`;
      alarms.push({
        id: `trombone:${vm.id}`,
        kind: "trombone",
        severity: "warning",
        title,
        why: whyOf(detours),
        ...about,
      });
    } else if (checks !== undefined)
      harmless.set(
        vm.id,
        checks.every(({ severity }) => severity !== "unknown"),
      );
  }
  return {
    alarms: [...alarms, ...riskAlarms(cluster, connected), ...uncheckedAlarm(reading, unchecked)],
    harmless,
  };
}

/** True if the finding only repeats the alarm of a guest that is cut off. */
export function repeatsCutOff({ rule, subjects, message }: Finding, alarms: readonly Alarm[] = []): boolean {
  const [cause = ""] = message.split("; ");
  const isSame = ({ kind, host, why }: Alarm): boolean =>
    kind === "vm-cut-off" && subjects.includes(host ?? "") && cause.split(", ").every((fault) => why.includes(fault));
  return propertiesOf(rule).cutsOff === true && alarms.some(isSame);
}

function disconnected({ nics }: ManagedVm, moved: Relocation | undefined): readonly Problem[] {
  const wasConnected = (name: string): boolean =>
    moved?.nics?.some((nic) => nic.name === name && nic.isConnected) === true;
  return nics
    .filter(({ name, isConnected }) => !isConnected && wasConnected(name))
    .map(({ name }) => ({
      message: `${name} was connected before the migration, and is disconnected now`,
      fix: "connect it in the settings of the VM",
    }));
}

/** Without this alarm, a cluster whose switch ports are unknown would look healthy. @param checks one for each VM. */
function uncheckedAlarm({ cluster }: ManagerReading, checks: readonly CheckResult[]): readonly Alarm[] {
  if (checks.length === 0) return [];
  const title = `could not check the network of ${countText(checks.length, "VM")} in the cluster ${cluster}`;
  const why = whyOf([...new Map(checks.map((check) => [check.subject, check])).values()]);
  return [{ id: `not-known:VLANs of ${cluster}`, kind: "not-known", severity: "warning", title, why, since: null }];
}

const isProblem = (severity: CheckResult["severity"]): boolean => severity === "warn" || severity === "block";

/** Checks each relocation as a migration that is still to come: in a fabric with the VMs on their earlier hosts. */
function effectsOf(
  fabric: Fabric,
  { reading, tests }: CheckedCluster,
  relocations: ReadonlyMap<VmId, Relocation>,
): ReadonlyMap<VmId, readonly CheckResult[]> {
  const effects = new Map<VmId, readonly CheckResult[]>();
  if (relocations.size === 0) return effects;
  const earlier = {
    ...reading,
    vms: reading.vms.map((vm) => ({ ...vm, host: relocations.get(vm.id)?.from ?? vm.host })),
  };
  const before = withManagedCluster(fabric, earlier).fabric;
  for (const [at, vm] of earlier.vms.entries()) {
    const target = reading.vms[at]?.host ?? vm.host;
    if (target !== vm.host)
      effects.set(vm.id, checkManagedNetwork({ reading: earlier, vm, target, fabric: before, tests }, 0).checks);
  }
  return effects;
}

/** One alarm for each host. VMs with the same networks share a check, so the cost grows with networks times hosts. */
function riskAlarms(cluster: CheckedCluster, vms: readonly ManagedVm[]): readonly Alarm[] {
  const { index, reading } = cluster;
  const addresses = new Map(
    reading.hosts.map(({ name, network }) => [name, network.networks.flatMap(({ address }) => address ?? [])]),
  );
  const kindOf = ({ name, host, nics }: ManagedVm): string =>
    JSON.stringify([
      addresses.get(host),
      nics.map(({ network, tag, trunks, isConnected, unknown }) => [network, tag, trunks, isConnected, unknown]),
      index.endpoint(name)?.nics.map(({ segment }) => segment),
    ]);
  const kinds = [...Map.groupBy(vms, kindOf).values()];
  // After a failure, HA also uses the nodes that a rule does not prefer.
  const rules = reading.rules
    .filter(({ level, isEnabled, preference }) => level === "must" && isEnabled && preference?.isStrict !== false)
    .map((rule) => ({ ...rule, hosts: rule.preference?.nodes.map(({ node }) => node) ?? rule.hosts }));
  const risks = reading.hosts.flatMap(({ name: host }) => {
    const forbidding = rules.filter(({ kind, hosts }) => kind === (hosts.includes(host) ? "off" : "on"));
    const keptAway = new Set(forbidding.flatMap((rule) => rule.vms));
    const found = kinds.flatMap((alike) => {
      const members = alike.filter((vm) => vm.host !== host && !keptAway.has(vm.id));
      const problems =
        members[0] === undefined
          ? []
          : checkManagedNics(cluster, members[0], host).filter(
              (check) => isBlock(check) && check.rule !== "network-applied",
            );
      return problems.length === 0 ? [] : [{ members, problems }];
    });
    return found.length === 0
      ? []
      : [{ host, vms: found.flatMap(({ members }) => members), problems: found.flatMap(({ problems }) => problems) }];
  });
  const advice = preventions(reading, risks);
  return risks.flatMap(({ host, vms: endangered, problems }): readonly Alarm[] => {
    const names = endangered.map(({ name }) => name).toSorted();
    const more = names.length > limits.named ? ` and ${countText(names.length - limits.named, "more VM")}` : "";
    const title = `${names.slice(0, limits.named).join(", ")}${more} would be cut off on ${host}`;
    const why = [whyOf(problems), ...advice.flatMap(({ hosts, text }) => (hosts.includes(host) ? [text] : []))].join(
      "\n",
    );
    return [{ id: `vm-at-risk:${host}`, kind: "vm-at-risk", severity: "warning", title, why, since: null, host }];
  });
}

function whyOf(problems: readonly Problem[]): string {
  const texts = [
    ...new Set(problems.map(({ message, fix }) => (fix === undefined ? message : `${message} (fix: ${fix})`))),
  ];
  const more = texts.length > limits.named ? [`and ${countText(texts.length - limits.named, "more reason")}`] : [];
  return [...texts.slice(0, limits.named), ...more].join("; ");
}
