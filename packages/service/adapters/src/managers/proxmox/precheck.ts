/**
 * Asks Proxmox VE whether it would migrate a VM. Its preconditions cover storage, devices and HA rules. They allow
 * nodes that are offline or in maintenance, so those are checked here.
 */
import { TrunklineError, commandLine, defined } from "@trunkline/model";
import type { CheckResult, CheckRule, Severity } from "@trunkline/model";
import type { ManagedMove } from "@trunkline/ports";
import { preconditions, resources } from "./answers.ts";
import type { Preconditions } from "./answers.ts";
import { ApiError, isElsewhere, vmPath } from "./api.ts";
import type { ProxmoxApi } from "./api.ts";
import { clusterState } from "./cluster-state.ts";
import { migrationGrant } from "./rights.ts";

interface PrecheckOutcome {
  readonly rule?: CheckRule;
  readonly severity: Severity;
  readonly message: string;
  readonly fix?: string;
}

export async function precheck(
  api: ProxmoxApi,
  move: ManagedMove,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const verdicts: PrecheckOutcome[] = [];
  try {
    verdicts.push(...(await nodeVerdicts(api, move, signal)));
    if (verdicts.length === 0) verdicts.push(...vmVerdicts(await askPreconditions(api, move, signal), move));
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    verdicts.push(verdictOfError(error, move, api.user));
  }
  return verdicts.map((verdict) => ({ rule: "manager-check", subject: move.target, ...verdict }));
}

export const askPreconditions = async (api: ProxmoxApi, { vm, source, target }: ManagedMove, signal: AbortSignal) =>
  await api.get(`${vmPath(source, vm)}/migrate`, preconditions, signal, { target });

const block = (message: string, fix: string): PrecheckOutcome => ({ severity: "block", message, fix });

async function nodeVerdicts(
  api: ProxmoxApi,
  { source, target }: ManagedMove,
  signal: AbortSignal,
): Promise<readonly PrecheckOutcome[]> {
  const { nodes, silent } = await clusterState(api, signal);
  if (nodes.every(({ name }) => name !== target))
    return [block(`${target} is not a node of the cluster`, "choose another host")];
  const why = silent.get(source) ?? silent.get(target);
  if (why !== undefined) return [block(why, "on a node, check the cluster with: pvecm status")];
  const listed = await api.get("/cluster/resources", resources, signal, { type: "node" });
  if (!listed.some(({ type, node, hastate }) => type === "node" && node === target && hastate === "maintenance"))
    return [];
  return [
    block(
      `${target} is in maintenance`,
      `on a node: ${commandLine`ha-manager crm-command node-maintenance disable ${target}`}`,
    ),
  ];
}

/** Returns why the HA manager would move more guests than the caller has checked. */
export function uncheckedPartners(answer: Preconditions, { partners = [] }: ManagedMove): string | undefined {
  const unchecked =
    answer["dependent-ha-resources"]?.filter((sid) => !partners.includes(sid.replace(/^\w+:/, ""))) ?? [];
  return unchecked.length === 0
    ? undefined
    : `the HA manager would also move ${unchecked.join(", ")}, which the last reading of its rules did not show`;
}

function vmVerdicts(answer: Preconditions, move: ManagedMove): readonly PrecheckOutcome[] {
  const { source, target, copiesDisks } = move;
  const verdicts: PrecheckOutcome[] = [];
  const add = (names: readonly string[] | undefined, verdictOf: (list: string) => PrecheckOutcome): void => {
    if (names !== undefined && names.length > 0) verdicts.push(verdictOf(names.join(", ")));
  };
  // Allowed nodes are in this list too, with no reasons.
  const reasons = answer.not_allowed_nodes?.[target];
  // Proxmox VE does not know here that the local disks get another storage.
  const isReplaced = (storage: string): boolean =>
    move.targetStorage !== undefined &&
    answer.local_disks?.some(({ volid }) => volid.startsWith(`${storage}:`)) === true;
  const lacking = reasons?.unavailable_storages ?? [];
  add(
    lacking.filter((storage) => !isReplaced(storage)),
    (list) => block(`${target} lacks the storage ${list}`, `enable ${list} for ${target}`),
  );
  add(reasons?.["unavailable-resources"], (list) =>
    block(`${target} lacks the mapped device ${list}`, `add ${target} to the resource mapping`),
  );
  add(
    reasons?.["blocking-ha-resources"]?.map(({ sid, cause = "a rule" }) => `${cause} of ${sid}`),
    (list) =>
      block(`the HA manager keeps the VM away from ${target}: ${list}`, "choose another host, or change the HA rule"),
  );
  const isRefused = Object.keys(defined(reasons ?? {})).length > 0 || answer.allowed_nodes?.includes(target) === false;
  if (verdicts.length === 0 && isRefused && !(lacking.length > 0 && Object.keys(defined(reasons ?? {})).length === 1))
    verdicts.push(
      block(`Proxmox VE does not allow ${target} for this VM`, "Proxmox's own dialog Migrate shows the reason"),
    );
  const mapped = answer["mapped-resource-info"];
  const unmovable = answer["mapped-resources"]?.filter((name) => mapped?.[name]?.["live-migration"] !== true) ?? [];
  add([...(answer.local_resources ?? []), ...(answer.running === true ? unmovable : [])], (list) =>
    block(`the VM uses devices of ${source}: ${list}`, "remove the devices from the VM"),
  );
  // Proxmox VE creates a cloud-init disk again on the target.
  const disks = answer.local_disks?.filter(({ volid }) => !/[-/]cloudinit(?:\.\w+)?$/.test(volid)) ?? [];
  const volumes = (isWanted: (disk: (typeof disks)[number]) => boolean) =>
    disks.filter(isWanted).map(({ volid }) => volid);
  add(
    volumes(({ cdrom }) => cdrom === true),
    (list) => block(`the VM has a CD-ROM on local storage: ${list}`, "eject the CD-ROM"),
  );
  add(
    volumes(({ cdrom, is_unused }) => cdrom !== true && is_unused !== true && copiesDisks !== true),
    (list) => ({
      rule: "disk-reachable",
      ...block(`the VM has disks on local storage: ${list}`, "copy them with --copy-storage"),
    }),
  );
  add(
    volumes(({ cdrom, is_unused }) => cdrom !== true && is_unused === true),
    (list) => ({
      severity: "warn",
      message: `Proxmox VE also copies the unused disks ${list}, which the prediction omits`,
    }),
  );
  const unchecked = uncheckedPartners(answer, move);
  if (unchecked !== undefined) verdicts.push(block(unchecked, "request the migration again"));
  if (verdicts.length > 0) return verdicts;
  return [
    {
      severity: "pass",
      message: `Proxmox VE allows ${target} by the settings of the VM's storage, devices and HA rules`,
    },
  ];
}

function verdictOfError(error: TrunklineError, { vm, source }: ManagedMove, user: string): PrecheckOutcome {
  const unknown = (why: string, fix: string): PrecheckOutcome => ({
    severity: "unknown",
    message: `Proxmox VE has not checked storage and devices: ${why}`,
    fix,
  });
  if (!(error instanceof ApiError)) return unknown(error.message, error.hint);
  if (error.status === 403) return unknown(`${user} lacks VM.Migrate`, migrationGrant(user));
  if (isElsewhere(error)) return block(`the VM is no longer on ${source}`, "request the migration again");
  if (error.words.startsWith("VM is locked"))
    return block(
      error.words,
      `wait for the VM's task. If none runs on any node, run on ${source}: ${commandLine`qm unlock ${vm}`}`,
    );
  return error.status === 500
    ? block(`Proxmox VE refuses: ${error.words}`, "correct this in Proxmox VE")
    : unknown(error.message, error.hint);
}
