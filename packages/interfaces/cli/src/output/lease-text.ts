import type { LeaseFileChange, LeaseSetup } from "@trunkline/model";
import type { Lines } from "./lines.ts";

export function leaseChangesText(setup: LeaseSetup): Lines {
  const { host, path, state, packages, changes, createsLeases = false, obstacles, warnings } = setup;
  const isDone = state === "ready" && changes.length + packages.length + obstacles.length === 0 && !createsLeases;
  return [
    `${host}:${isDone ? " nothing to change" : ""}`,
    ...packages.map((name) => `  install  ${name}`),
    ...changes.flatMap(changeLines),
    ...(createsLeases ? [`  write    new leases to ${path}`] : []),
    ...(path !== null && state !== "ready" ? [`  take     a lease in ${path}`] : []),
    ...warnings.map((text) => `  warn     ${text}`),
    ...obstacles.map((text) => `  block    ${text}`),
  ];
}

function changeLines({ file, before, after }: LeaseFileChange): readonly string[] {
  if (after === null) return [`  remove   ${file}`];
  const old = new Set(before?.split("\n"));
  const next = new Set(after.split("\n"));
  return [
    `  ${before === null ? "create " : "change "}  ${file}`,
    ...(before ?? "").split("\n").flatMap((line) => (next.has(line) ? [] : [`    - ${line}`])),
    ...after.split("\n").flatMap((line) => (old.has(line) || line === "" ? [] : [`    + ${line}`])),
  ];
}
