/** Turns the findings of the audit of VMs into alarms, each with its way out. Pure. */
import { commandLine, countText, listText } from "@trunkline/model";
import type {
  DoubledVm,
  DownVm,
  LastSeenVm,
  MaybeDoubledVm,
  SharedDisk,
  VmAudit,
  VmId,
  VmRestart,
  Moment,
} from "@trunkline/model";
import { keyOfShared } from "../failover/audit/disk-writers.ts";
import { stopLimits } from "../failover/stops.ts";
import { critical, warning } from "./untitled.ts";
import type { Untitled } from "./untitled.ts";

export interface AuditCircumstances extends Moment {
  readonly restarts: readonly VmRestart[];
  /** VMs that have an alarm about their restart. */
  readonly notRestarted: ReadonlySet<VmId | undefined>;
}

/** The VMs of a host that does not answer are in the alarm of that host. */
export function auditAlarms(
  audit: VmAudit,
  { restarts, notRestarted, ...now }: AuditCircumstances,
): readonly Untitled[] {
  const waiting = new Map(restarts.flatMap((restart) => (restart.phase === "running" ? [] : [[restart.vm, restart]])));
  const down = audit.down.filter(({ vm }) => !notRestarted.has(vm));
  const isDown = new Set(audit.down.map(({ vm }) => vm));
  return [
    ...audit.doubled.map(runsTwice),
    ...audit.mayBeDoubled.map(mayRunTwice),
    ...audit.sharedDisks.map(twoWriters),
    ...down.flatMap((one) => downAlarm(one, waiting.get(one.vm))),
    ...audit.damaged.flatMap(ranTwice),
    ...audit.damaged.flatMap((vm) => (isDown.has(vm.id) ? [] : crashedBefore(vm, now))),
  ];
}

const thenCheck =
  "Then stop the other one, and check the file systems on the disk before you trust them. The steps are in: trunkline help recover";

/** Advises to pause, because nothing proves which copy has the wanted data, and a pause can be undone. */
function firstStep({ vm, hosts, pausedOn, firstHost }: DoubledVm): string {
  const origin = firstHost === undefined ? "" : `It ran on ${firstHost} first. `;
  const running = hosts.filter((host) => !pausedOn.includes(host));
  if (running.length < 2) return `${origin}It is paused on ${listText(pausedOn)}`;
  const pause = commandLine`virsh suspend ${vm}`;
  if (firstHost === undefined) return `Pause all copies but one at once, each on its host: ${pause}`;
  const later = running.filter((host) => host !== firstHost);
  return `${origin}Pause the copy on ${listText(later)} at once, on that host: ${pause}`;
}

function runsTwice(doubled: DoubledVm): Untitled {
  const { vm, name, hosts } = doubled;
  return {
    ...critical("vm-runs-twice", vm),
    title: `${name} runs on ${listText(hosts)} at the same time`,
    why: `copies that write to one disk destroy its data. ${firstStep(doubled)}. Decide which copy to keep. ${thenCheck}`,
    since: null,
    vm,
    vms: [name],
  };
}

/** Prints no command, because the copy that answers may be the only one. */
function mayRunTwice({ vm, name, host, silentHost }: MaybeDoubledVm): Untitled {
  return {
    ...warning("vm-runs-twice", `${vm} unproven`),
    title: `${name} runs on ${host}, and may still run on ${silentHost}`,
    why: `${silentHost} does not answer, and Trunkline did not start or migrate the VM. Look on ${silentHost} for its QEMU process. The steps for two copies are in: trunkline help recover`,
    since: null,
    vm,
    vms: [name],
  };
}

function twoWriters(shared: SharedDisk): Untitled {
  const { image, writers, isProven } = shared;
  const names = listText(writers.map(({ name, host }) => `${name} on ${host}`));
  const pauses = writers.slice(0, 2).map(({ vm, host }) => `on ${host}: ${commandLine`virsh suspend ${vm}`}`);
  const shareable = "A disk for a cluster file system needs <shareable/> in every definition";
  return {
    ...(isProven ? critical : warning)("disk-two-writers", `${keyOfShared(shared)}${isProven ? "" : " unproven"}`),
    title: `${names} ${isProven ? "write" : "may write"} to one disk, ${image}`,
    why: isProven
      ? `two writers destroy the data. Pause the VM that does not own the disk at once (${pauses.join("; or ")}). Give it its own disk, and check the file systems. ${shareable}`
      : `their hosts could not prove that the disks differ, so compare them. ${shareable}`,
    since: null,
    vms: [...new Set(writers.map(({ name }) => name))],
  };
}

function downAlarm(down: DownVm, restart: VmRestart | undefined): readonly Untitled[] {
  const { vm, name, host, cause, since, isMissing, crashes, pausedOn } = down;
  const about = { since, vm, host, vms: [name], ...(since !== null && { occurrence: since }) };
  const start = `Start it${isMissing ? " from its stored definition" : ""} with: ${commandLine`trunkline vm start ${name}`}. Or accept that it is off with: ${commandLine`trunkline failover cancel ${name}`}`;
  const second =
    pausedOn === undefined
      ? ""
      : `Another copy is paused on ${pausedOn}, and its memory may be older than the disks. End it first, on that host: ${commandLine`virsh destroy ${vm}`}. `;
  const next =
    second + (restart === undefined ? start : `It waits for its restart: ${restart.why ?? "it is starting"}`);
  const alarm = (title: string, why: string): readonly Untitled[] => [
    { ...critical("vm-down", vm), title, why, ...about },
  ];
  const lost = `${host} no longer has the VM, for example because the host was installed again`;
  switch (cause) {
    case "silent":
      return [];
    case "crash": {
      const often = crashes > stopLimits.crashRestarts ? `, ${crashes} times within an hour, so it stays off` : "";
      const why = `QEMU was killed or the guest panicked${often}. The cause is in libvirt's log of the VM, or in the kernel's log of ${host}. ${next}`;
      return [{ ...critical("vm-crashed", vm), title: `${name} has crashed on ${host}`, why, ...about }];
    }
    case "host":
      return alarm(
        `${name} has stopped with its host ${host}`,
        `${isMissing ? lost : `${host} was off or did not answer`}. ${next}`,
      );
    case "unknown":
      return alarm(
        `${name} has stopped on ${host} for an unknown reason`,
        `libvirt has not kept the reason, or the VM stopped shortly before its host or during a migration. ${next}`,
      );
    case "migration":
      return alarm(
        `${name} is paused on ${host} by a migration that has broken`,
        "the paused copy may be older than its disks, so do not resume it before you know where the VM ran last. Find the migration with: trunkline migration list",
      );
    case "lost-definition":
      return [
        {
          ...warning("vm-missing", vm),
          title: `the stopped VM ${name} is missing`,
          why: `${lost}. ${start}`,
          ...about,
        },
      ];
  }
}

function ranTwice({ id, name, host, endedCopy }: LastSeenVm): readonly Untitled[] {
  if (endedCopy === undefined) return [];
  const title = `${name} ran twice, so Trunkline ended the stale copy on ${endedCopy.host}`;
  const why = `the VM had been restarted on another host, and both copies may have written to its disks. Check its file systems, and what started it on ${endedCopy.host}. Then end this alarm with: ${commandLine`trunkline failover cancel ${name}`}`;
  return [
    {
      ...critical("vm-ran-twice", id),
      title,
      why,
      since: endedCopy.at,
      occurrence: endedCopy.at,
      vm: id,
      host,
      vms: [name],
    },
  ];
}

/** Has the ID of the critical alarm, so that receivers get one message for the crash. */
function crashedBefore(
  { id, name, host, power, crashes = [] }: LastSeenVm,
  { at, timeline }: Moment,
): readonly Untitled[] {
  const recent = crashes.filter((time) => timeline.msBetween(time, at) < stopLimits.crashWindowMs);
  const since = recent.at(-1);
  if (since === undefined || power !== "running") return [];
  const why = `${countText(recent.length, "time")} within an hour. The cause is in libvirt's log of the VM, or in the kernel's log of its host`;
  return [
    {
      ...warning("vm-crashed", id),
      title: `${name} has crashed, and runs again`,
      why,
      since,
      occurrence: since,
      vm: id,
      host,
    },
  ];
}
