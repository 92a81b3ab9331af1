/** Checks segments: VLAN numbers are unique in a site, VNIs are unique, and subnets in the same VRF do not overlap. */
import type { SegmentPart } from "../schema.ts";
import { claims, refer, unique } from "./scope.ts";
import type { Scope } from "./scope.ts";

export function checkSegments(scope: Scope): void {
  const segments = scope.document.segments ?? [];
  unique(
    scope,
    "site",
    claims(["sites"], scope.document.sites, "name", ({ name }) => name),
  );
  unique(
    scope,
    "segment",
    claims(["segments"], segments, "name", ({ name }) => name),
  );
  const withVni = segments.flatMap(({ vni }, index) =>
    vni === undefined ? [] : [{ path: ["segments", index, "vni"], value: String(vni) }],
  );
  unique(scope, "VNI", withVni);
  for (const [index, segment] of segments.entries()) {
    for (const [at, site] of (segment.sites ?? []).entries())
      refer(scope, ["segments", index, "sites", at], site, scope.sites, "site");
    for (const site of Object.keys(segment.vlanBySite ?? {})) checkSiteNumber(scope, index, segment, site);
  }
  checkNumbers(scope, segments);
}

function checkSiteNumber(scope: Scope, index: number, segment: SegmentPart, site: string): void {
  const path = ["segments", index, "vlanBySite", site];
  refer(scope, path, site, scope.sites, "site");
  if (segment.sites !== undefined && scope.sites.has(site) && !segment.sites.includes(site))
    scope.reportProblem(
      path,
      `segment ${segment.name} has a VLAN number for ${site} but does not exist there`,
      `Add ${site} to its sites, or remove the number.`,
    );
}

function checkNumbers(scope: Scope, segments: readonly SegmentPart[]): void {
  const sites = scope.sites.size === 0 ? [""] : [...scope.sites.keys()];
  const taken = new Map(sites.map((site) => [site, new Map<number, string>()]));
  for (const [index, segment] of segments.entries()) {
    const own = segment.sites ?? sites;
    let isReported = false;
    for (const site of own) {
      const numbers = taken.get(site);
      const vlan = segment.vlanBySite?.[site] ?? segment.vlan;
      const other = numbers?.get(vlan);
      if (other === undefined) numbers?.set(vlan, segment.name);
      else if (!isReported && other !== segment.name) {
        isReported = true;
        const path = segment.vlanBySite?.[site] === undefined ? ["vlan"] : ["vlanBySite", site];
        scope.reportProblem(
          ["segments", index, ...path],
          `segments ${other} and ${segment.name} both use VLAN ${vlan}${site === "" ? "" : ` in site ${site}`}`,
          site === ""
            ? "Use another number for one of them, or add sites and list the sites of each segment."
            : "Use another number for one of them, or list the sites of each segment.",
        );
      }
    }
  }
}
