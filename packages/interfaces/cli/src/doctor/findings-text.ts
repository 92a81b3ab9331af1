import { areas } from "./finding.ts";
import type { Finding } from "./finding.ts";
import { controllerLogin } from "./state.ts";

/** Only verbose output lists the checks that pass, and the details of the optional lab. */
export function findingsText(findings: readonly Finding[], verbose = false): string {
  const open = findings.filter(({ state }) => state !== "ok");
  const shown = verbose ? findings : open.filter(({ area }) => area !== "lab");
  const width = Math.max(...shown.map(({ name }) => name.length));
  const blocks = areas.flatMap((area) => {
    const lines = shown.filter((finding) => finding.area === area).flatMap((finding) => linesOf(finding, width));
    return lines.length === 0 ? [] : [[area, ...lines].join("\n")];
  });
  const ofLab = open.filter(({ area }) => area === "lab").map(({ name }) => name);
  const summary = [
    `${findings.length - open.length} of ${findings.length} checks pass; --verbose lists all`,
    ...(ofLab.length === 0 ? [] : [`missing here, but needed only by trunkline lab: ${ofLab.join(", ")}`]),
  ];
  return [...blocks, [...(verbose ? [] : summary), verdictOf(findings)].join("\n")].join("\n\n");
}

function verdictOf(findings: readonly Finding[]): string {
  const lacking = findings.filter(({ state, isNeeded }) => state === "missing" && isNeeded).map(({ name }) => name);
  const unchecked = findings
    .filter(({ area, state }) => area === "hosts" && state === "unknown")
    .map(({ name }) => name);
  if (lacking.length > 0)
    return unchecked.includes(controllerLogin)
      ? `these checks fail for your user: ${lacking.join(", ")}; repeat them as the controller's user`
      : `migrations will not work until this is fixed: ${lacking.join(", ")}`;
  const gaps = findings.filter(({ area, state }) => area === "hosts" && state === "missing").map(({ name }) => name);
  if (gaps.length > 0)
    return `some VMs or features will not work until this is fixed: ${[...new Set(gaps)].join(", ")}`;
  return unchecked.length === 0
    ? "all requirements for migrations are met"
    : `no requirement for migrations is known to be missing; not checked: ${unchecked.join(", ")}`;
}

function linesOf({ name, state, message, consequence, fix }: Finding, width: number): readonly string[] {
  const indent = " ".repeat(2 + longestState + 2 + width + 2);
  const [first = "", ...others] = message.split("\n");
  return [
    `  ${state.padEnd(longestState)}  ${name.padEnd(width)}  ${first}`,
    ...others.map((line) => `${indent}${line.trim()}`),
    ...(consequence === undefined ? [] : [`${indent}${consequence}`]),
    ...(fix === undefined ? [] : [`${indent}fix: ${fix}`]),
  ];
}

const longestState = "degraded".length;
