import type { DevicePart } from "../device-schema.ts";
import { didYouMean } from "../nearest.ts";
import { showPath } from "../problem.ts";
import type { DocumentPath } from "../problem.ts";
import type { LinkPart } from "../schema.ts";
import { refer } from "./scope.ts";
import type { Scope } from "./scope.ts";

export function checkLinks(scope: Scope): void {
  const ports = portNames(scope);
  const plugged = new Map<string, DocumentPath>();
  for (const [index, link] of (scope.document.links ?? []).entries()) {
    const path = ["links", index];
    for (const side of ["a", "b"] as const) {
      const place = [...path, side];
      if (checkEnd(scope, place, link[side], ports)) plug(scope, place, link[side], plugged);
    }
    checkKind(scope, path, link);
    for (const [at, gateway] of (link.filters?.gateways ?? []).entries())
      refer(scope, [...path, "filters", "gateways", at], gateway, scope.gateways, "gateway");
  }
  for (const [index, { device, port }] of (scope.document.endpoints ?? []).entries()) {
    const earlier = port === undefined ? undefined : plugged.get(`${device}/${port}`);
    if (earlier === undefined) continue;
    const message = `port ${port} of ${device} already has a link, so nothing else can be connected to it`;
    scope.reportProblem(["endpoints", index, "port"], message, `The link is at ${showPath(earlier)}.`);
  }
}

type PortNames = (device: DevicePart) => ReadonlySet<string>;

function portNames(scope: Scope): PortNames {
  const table = new Map(
    [...scope.devices.values()].map((device) => [device.name, new Set((device.ports ?? []).map(({ name }) => name))]),
  );
  return (device) => table.get(device.name) ?? new Set();
}

function checkEnd(scope: Scope, path: DocumentPath, end: LinkPart["a"], ports: PortNames): boolean {
  const device = refer(scope, path, end.device, scope.devices, "device");
  if (device === undefined) return false;
  const known = ports(device);
  if (known.has(end.port)) return true;
  scope.reportProblem(path, `there is no port "${end.port}" on ${end.device}`, () =>
    didYouMean(end.port, [...known], `ports of ${end.device}`),
  );
  return false;
}

function plug(scope: Scope, path: DocumentPath, end: LinkPart["a"], plugged: Map<string, DocumentPath>): void {
  const key = `${end.device}/${end.port}`;
  const earlier = plugged.get(key);
  if (earlier === undefined) plugged.set(key, path);
  else
    scope.reportProblem(
      path,
      `port ${key} is used by two links`,
      `The other link is at ${showPath(earlier)}. If several devices share a cable, describe the device that connects them as a switch.`,
    );
}

function checkKind(scope: Scope, path: DocumentPath, link: LinkPart): void {
  const [a, b] = [scope.devices.get(link.a.device), scope.devices.get(link.b.device)];
  const isInterconnect = link.kind === "dci" || link.dci !== undefined;
  if (link.dci !== undefined && link.kind !== undefined && link.kind !== "dci") {
    const message = `the link has kind ${link.kind} but also dci`;
    scope.reportProblem([...path, "kind"], message, "Remove kind: dci already defines it.");
  }
  if (isInterconnect && a?.site !== undefined && a.site === b?.site)
    scope.reportProblem(
      [...path, link.dci === undefined ? "kind" : "dci"],
      `a link of kind dci connects two sites, but both of its ends are in ${a.site}`,
      "Correct the site of one device, or the kind of the link.",
    );
  if (link.kind === "peer-link" && a !== undefined && b !== undefined && (a.mlag === undefined || a.mlag !== b.mlag))
    scope.reportProblem(
      [...path, "kind"],
      `${a.name} and ${b.name} have a peer link but are not in the same MLAG domain`,
      "Use the same mlag value for both devices.",
    );
}
