/** Names of a document by kind, and helpers for checks: references, duplicate names, addresses in segments. */
import type { DevicePart } from "../device-schema.ts";
import { didYouMean } from "../nearest.ts";
import { showPath } from "../problem.ts";
import type { ReportProblem, DocumentPath } from "../problem.ts";
import type { VlanResolver } from "../resolve-vlans.ts";
import type { EndpointPart, FabricDocument, GatewayPart, SegmentPart, ServicePart } from "../schema.ts";
import type { VlanItem } from "../vlan-list.ts";

export interface Scope {
  readonly document: FabricDocument;
  readonly reportProblem: ReportProblem;
  readonly resolver: VlanResolver;
  readonly sites: ReadonlyMap<string, unknown>;
  readonly segments: ReadonlyMap<string, SegmentPart>;
  readonly devices: ReadonlyMap<string, DevicePart>;
  readonly gateways: ReadonlyMap<string, GatewayPart>;
  readonly services: ReadonlyMap<string, ServicePart>;
  readonly endpoints: ReadonlyMap<string, EndpointPart>;
}

export function openScope(document: FabricDocument, resolver: VlanResolver, reportProblem: ReportProblem): Scope {
  const segments = document.segments ?? [];
  return {
    document,
    reportProblem,
    resolver,
    sites: byName(document.sites ?? []),
    segments: byName(segments),
    devices: byName(document.devices ?? []),
    gateways: byName(document.gateways ?? []),
    services: byName(document.services ?? []),
    endpoints: byName(document.endpoints ?? []),
  };
}

function byName<Part extends { readonly name: string }>(parts: readonly Part[]): ReadonlyMap<string, Part> {
  return new Map(parts.map((part) => [part.name, part]));
}

export function refer<Part>(
  scope: Scope,
  path: DocumentPath,
  name: string | undefined,
  known: ReadonlyMap<string, Part>,
  what: string,
): Part | undefined {
  if (name === undefined) return undefined;
  const found = known.get(name);
  if (found === undefined && !known.has(name))
    scope.reportProblem(path, `there is no ${what} "${name}"`, () => didYouMean(name, [...known.keys()], `${what}s`));
  return found;
}

export interface Claim {
  readonly path: DocumentPath;
  readonly value: string;
}

export function unique(scope: Scope, what: string, claims: readonly Claim[]): void {
  const first = new Map<string, DocumentPath>();
  for (const { path, value } of claims) {
    const earlier = first.get(value);
    if (earlier === undefined) first.set(value, path);
    else
      scope.reportProblem(
        path,
        `the ${what} "${value}" is defined twice`,
        `The first definition is at ${showPath(earlier)}.`,
      );
  }
}

export function claims<Part>(
  path: DocumentPath,
  parts: readonly Part[] | null | undefined,
  key: string,
  valueOf: (part: Part) => string,
): readonly Claim[] {
  return (parts ?? []).map((part, index) => ({ path: [...path, index, key], value: valueOf(part) }));
}

export function resolved(
  scope: Scope,
  path: DocumentPath,
  items: readonly VlanItem[],
  device: DevicePart,
): readonly number[] {
  const { vlans, problems } = scope.resolver.all(items, device.site);
  for (const { index, message, hint } of problems) scope.reportProblem([...path, index], message, hint);
  return vlans;
}

export function resolvedOne(scope: Scope, path: DocumentPath, item: VlanItem | undefined, device: DevicePart): void {
  if (item === undefined) return;
  for (const { message, hint } of scope.resolver.one(item, device.site).problems)
    scope.reportProblem(path, message, hint);
}
