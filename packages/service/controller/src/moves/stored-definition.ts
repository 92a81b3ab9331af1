/**
 * Compares the stored definition before and after a migration, and sets autostart on the target, which libvirt does not
 * migrate.
 */
import { known } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { commandLine, messageOf, networkNameOf, renamedVm } from "@trunkline/model";
import type { CheckResult, MoveRequest } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { Hypervisor, Journal, StoredDefinition, World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { noteDescriptions, restoreCarried } from "./carried-descriptions.ts";
import type { DescribedData, HeldDescriptions } from "./carried-descriptions.ts";

export interface DefinitionBefore {
  readonly stored: Known<StoredDefinition | undefined>;
  readonly held: Known<HeldDescriptions | undefined>;
}

/**
 * Reads the definition before the migration, and stores in the journal what libvirt does not migrate. Call this while
 * the migration is queued, before its first libvirt call.
 */
export async function noteDefinition(
  world: World,
  journal: Journal,
  request: MoveRequest,
  described: DescribedData,
): Promise<{ readonly request: MoveRequest; readonly before: DefinitionBefore }> {
  const source = world.hypervisor(request.source);
  const deadline = world.clock.deadline(sharedLimits.questionMs);
  const stored = request.isPersistent ? await tryRead(source.storedDefinition(request.vm, deadline)) : known(undefined);
  const held = await tryRead(noteDescriptions(world, journal, request, described));
  const before = { stored, held };
  if (!stored.known || stored.value?.isAutostarted !== true) return { request, before };
  const noted = { ...request, autostart: true };
  await journal.amend(request.id, noted);
  return { request: noted, before };
}

/**
 * Runs on the target after the last migration call. Never rejects.
 * @param before absent if another process started the move. Then only the settings in the journal are restored.
 */
export async function carryDefinition(
  journal: Journal,
  target: Hypervisor,
  request: MoveRequest,
  before: DefinitionBefore | undefined,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const carried = [
    ...(request.autostart === true ? [await startWithHost(target, request, signal)] : []),
    ...(await restoreCarried(journal, [target], request.vm, signal, before)),
  ];
  if (before === undefined || !request.isPersistent) return carried;
  const { stored } = before;
  if (!stored.known)
    return [...carried, unread(request, `${request.source} did not report it before the migration: ${stored.why}`)];
  const after = await tryRead(target.storedDefinition(request.vm, signal));
  if (!after.known) return [...carried, unread(request, `${request.target} does not report it: ${after.why}`)];
  // A missing definition means the VM was deleted or migrated again.
  if (stored.value === undefined || after.value === undefined) return carried;
  return [...carried, ...comparison(request, expectedSettings(stored.value, request), after.value.settings)];
}

function expectedSettings(
  { settings, description }: StoredDefinition,
  { renames }: MoveRequest,
): StoredDefinition["settings"] {
  if (renames === undefined) return settings;
  const { disks, nics } = renamedVm(description, renames);
  const expected = new Map<string, string>();
  for (const { device, target, backing } of disks.filter((disk) => !description.disks.includes(disk))) {
    if (backing.kind === "volume") expected.set(`${device} ${target}`, `${backing.pool} ${backing.volume}`);
    else if ("path" in backing) expected.set(`${device} ${target}`, backing.path);
  }
  for (const nic of nics.filter((one) => !description.nics.includes(one)))
    expected.set(`interface ${nic.mac}`, networkNameOf(nic)?.replace("/", " ") ?? "");
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, expected.get(name) ?? value]));
}

async function startWithHost(
  target: Hypervisor,
  { vm, vmName, source }: MoveRequest,
  signal: AbortSignal,
): Promise<CheckResult> {
  const known = { rule: "autostart", subject: vmName } as const;
  try {
    await target.setAutostart(vm, true, signal);
    return { ...known, severity: "pass", message: `${vmName} starts with ${target.host}, as before with ${source}` };
  } catch (error) {
    const message = `${vmName} started with ${source}, but autostart could not be enabled on ${target.host}: ${messageOf(error)}`;
    const fix = `on ${target.host}: ${commandLine`virsh autostart ${vmName}`}`;
    return { ...known, severity: "warn", message, fix };
  }
}

function comparison(
  { vmName, target }: MoveRequest,
  before: StoredDefinition["settings"],
  after: StoredDefinition["settings"],
): readonly CheckResult[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  const changed = names.filter((name) => before[name] !== after[name]);
  if (changed.length === 0) return [];
  const reported = changed.map((name) => `${name} was ${shown(before[name])} and is ${shown(after[name])}`);
  const message = `the stored definition of ${vmName} changed during the migration, which affects its next start: ${reported.join("; ")}`;
  const fix = `on ${target}: ${commandLine`virsh edit ${vmName}`}`;
  return [{ rule: "stored-definition", subject: vmName, severity: "warn", message, fix }];
}

/** Formats a setting for a message. Groups of settings are XML, which is too long to show. */
const shown = (value: string | undefined): string =>
  value === undefined ? "absent" : value.startsWith("<") ? "other" : `"${value}"`;

const unread = ({ vmName, target }: MoveRequest, why: string): CheckResult => ({
  rule: "stored-definition",
  subject: vmName,
  severity: "unknown",
  message: `could not compare the stored definition of ${vmName} before and after the migration: ${why}`,
  fix: `on ${target}: ${commandLine`virsh dominfo ${vmName}`}`,
});
