/** Plans which files of a host change, so that the host renews a lease on shared storage. Pure. */
import type { LeaseFileChange } from "@trunkline/model";
import { softdog } from "@trunkline/ports";
import type { LeaseFile, LeaseSettings, LeaseSurvey } from "@trunkline/ports";
import { isKnownWatchdog } from "../watchdog-time.ts";
import { storageObstacle } from "./lease-storage.ts";

export interface LeaseRequest extends LeaseSettings {
  readonly others: readonly string[];
}

export interface LeasePlan {
  readonly files: readonly LeaseFile[];
  readonly changes: readonly LeaseFileChange[];
  readonly packages: readonly string[];
  readonly createsLeases: boolean;
  readonly obstacles: readonly string[];
  readonly warnings: readonly string[];
}

/** @param wanted all files that the host needs. */
export function planLease(survey: LeaseSurvey, request: LeaseRequest, wanted: readonly LeaseFile[]): LeasePlan {
  const files = wanted.filter(({ file, text }) => survey.files.get(file) !== text);
  const missing = ["sanlock", "sanlk-reset"].filter((name) => !survey.programs.has(name));
  // A prepared host without sanlk-reset has a distribution without it.
  const packages = missing.includes("sanlock") || files.length > 0 ? missing : [];
  return {
    files,
    changes: files.map(({ file, text }) => ({ file, before: survey.files.get(file) ?? null, after: text })),
    packages,
    createsLeases: request.others.length === 0 && survey.storage.content === "empty",
    obstacles: obstaclesOf(survey, request),
    warnings: warningsOf(survey, packages),
  };
}

function obstaclesOf(survey: LeaseSurvey, { path, others, number }: LeaseRequest): readonly string[] {
  const { storage, vms, lockspaces, running, watchdogs, watchdogDisabledBy } = survey;
  const found: string[] = [];
  if (!/^\/[\w./+@-]+$/.test(path)) found.push(`${path} is not an absolute path without special characters`);
  const ofStorage = storageObstacle(storage, path, others);
  if (ofStorage !== undefined) found.push(ofStorage);
  if (number > mostHosts)
    found.push(`the host would get the number ${number}, but the leases have room for ${mostHosts}`);
  if (vms.length > 0) found.push(`a VM uses ${path}: ${vms.join(", ")}`);
  const foreign = lockspaces.filter((name) => name !== "trunkline");
  if (foreign.length > 0 && watchdogDisabledBy !== undefined)
    found.push(
      `sanlock runs without a watchdog, and ${foreign.join(", ")} use it: empty the host, then restart sanlock with sanlock_opts="" in ${watchdogDisabledBy}`,
    );
  const active = watchdogs.find(({ state }) => state === "active");
  if (active !== undefined && !running.has("wdmd"))
    found.push(
      `another program uses the watchdog ${active.identity}, such as systemd (RuntimeWatchdogSec), watchdog or sbd`,
    );
  return found;
}

/** 1 MiB with sectors of 4096 bytes (sanlock, `size_to_max_hosts`). */
const mostHosts = 250;

function warningsOf({ watchdogs, programs, storage }: LeaseSurvey, packages: readonly string[]): readonly string[] {
  const found: string[] = [];
  if (watchdogs.length === 0) found.push("no watchdog driver is loaded; the first that works is used");
  else if (watchdogs.every(({ identity }) => identity === softdog)) found.push(softwareWatchdog);
  for (const { identity } of watchdogs.filter((watchdog) => !isKnownWatchdog(watchdog.identity)))
    found.push(
      `with the watchdog ${identity || "without a name"}, the lease is a proof only after --try-watchdog has measured the reset`,
    );
  const withoutReset = "the host cannot be reset through the storage if its network fails";
  if (packages.includes("sanlk-reset"))
    found.push(`sanlk-reset is left out if the distribution lacks it, as RHEL 9 does. Then ${withoutReset}`);
  else if (!programs.has("sanlk-reset")) found.push(`sanlk-reset is not installed, so ${withoutReset}`);
  if (storage.user === undefined && storage.kind === "file")
    found.push("the access of the user sanlock to the file is checked after sanlock is installed");
  return found;
}

export const softwareWatchdog = "the host has only a software watchdog, which does not fire when the kernel hangs";
