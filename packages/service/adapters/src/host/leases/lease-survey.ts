/** Parses the answer to `surveyCommand`. */
import type { LeaseStorage, LeaseSurvey } from "@trunkline/ports";
import { sectionsOf } from "../../shell/sections.ts";
import { configuredNumberIn, isWithoutWatchdog } from "./lease-files.ts";
import { leaseFiles } from "./setup-scripts.ts";

/** @returns undefined if the answer is incomplete. */
export function leaseSurveyIn(text: string): LeaseSurvey | undefined {
  const sections = sectionsOf(text);
  if (!sections.has("end")) return undefined;
  const lines = (name: string): readonly string[] => sections.get(name) ?? [];
  const [, hostname = ""] = lines("system");
  const files = new Map(
    lines("files").map((line) => {
      const [file = "", encoded = ""] = line.split(" ");
      return [file, Buffer.from(encoded, "base64").toString()];
    }),
  );
  return {
    hostname,
    programs: new Set(lines("programs")),
    files,
    watchdogDisabledBy: isWithoutWatchdog(files.get(leaseFiles.options)) ? leaseFiles.options : undefined,
    configuredNumber: configuredNumberIn(files.get(leaseFiles.lease)),
    running: new Set(lines("running")),
    watchdogs: lines("watchdogs").map((line) => {
      const [state = "", module = "", ...identity] = line.split(" ");
      return { state, module, identity: identity.join(" ") };
    }),
    lockspaces: lines("lockspaces").map((line) => /^s ([^:]*):/.exec(line)?.[1] ?? ""),
    vms: lines("vms"),
    storage: storageIn(lines("storage"), lines("forbidden")),
  };
}

function storageIn(lines: readonly string[], forbidden: readonly string[]): LeaseStorage {
  const fields = new Map(
    lines.map((line) => line.split(" ")).flatMap(([name, value]) => (value ? [[name, value]] : [])),
  );
  return {
    kind: fields.get("kind") ?? "no-folder",
    fileSystem: fields.get("fileSystem") ?? "an unknown file system",
    content: fields.get("content") ?? "empty",
    user: fields.get("user"),
    owner: fields.get("owner") ?? "unknown",
    mode: fields.get("mode") ?? "unknown",
    canSanlockWrite: fields.has("writer"),
    canRootWrite: fields.has("rootWrites"),
    bytes: fields.has("bytes") ? Number(fields.get("bytes")) : undefined,
    forbidden,
  };
}
