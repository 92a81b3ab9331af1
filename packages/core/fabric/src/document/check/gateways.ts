/** Checks gateways: addresses are in the segment, members exist, and group and number of members fit the kind. */
import type { GatewayKind } from "../../fabric.ts";
import type { DocumentPath } from "../problem.ts";
import type { GatewayPart } from "../schema.ts";
import { claims, refer, unique } from "./scope.ts";
import type { Scope } from "./scope.ts";

/**
 * Valid group numbers of each gateway protocol: 12 bits in HSRP version 2, 1 to 255 in VRRP (RFC 9568, 5.2.3), 10 bits in GLBP. Gateways of an
 * MLAG pair use one of these protocols, and the widest range applies.
 */
const groups: Readonly<Partial<Record<GatewayKind, { readonly min: number; readonly max: number }>>> = {
  hsrp: { min: 0, max: 4095 },
  vrrp: { min: 1, max: 255 },
  glbp: { min: 0, max: 1023 },
  mlag: { min: 0, max: 4095 },
};

export function checkGateways(scope: Scope): void {
  const gateways = scope.document.gateways ?? [];
  unique(
    scope,
    "gateway",
    claims(["gateways"], gateways, "name", ({ name }) => name),
  );
  for (const [index, gateway] of gateways.entries()) {
    const path = ["gateways", index];
    refer(scope, [...path, "segment"], gateway.segment, scope.segments, "segment");
    checkGroup(scope, path, gateway);
    checkMembers(scope, path, gateway);
    const members = new Map(gateway.members.map(({ device }) => [device, device]));
    refer(scope, [...path, "intendedActive"], gateway.intendedActive, members, "member");
  }
}

function checkGroup(scope: Scope, path: DocumentPath, { kind, group }: GatewayPart): void {
  if (group === undefined) return;
  const bounds = groups[kind];
  if (bounds === undefined)
    scope.reportProblem(
      [...path, "group"],
      `gateways of kind ${kind} have no group`,
      "Only hsrp, vrrp, glbp and mlag support a group.",
    );
  else if (group < bounds.min || group > bounds.max)
    scope.reportProblem(
      [...path, "group"],
      `${group} is not a valid group number for ${kind}`,
      `Use a whole number from ${bounds.min} to ${bounds.max}.`,
    );
}

function checkMembers(scope: Scope, path: DocumentPath, gateway: GatewayPart): void {
  const { members, kind, segment } = gateway;
  const at = [...path, "members"];
  unique(
    scope,
    "member",
    claims(at, members, "device", ({ device }) => device),
  );
  for (const [index, member] of members.entries()) {
    const device = refer(scope, [...at, index, "device"], member.device, scope.devices, "device");
    const addresses = (device?.interfaces ?? [])
      .filter((interfaceOf) => interfaceOf.segment === segment)
      .map(({ address }) => address.split("/")[0] ?? address);
    if (member.address !== undefined && addresses.length > 0 && !addresses.includes(member.address))
      scope.reportProblem(
        [...at, index, "address"],
        `${member.device} has ${addresses.join(", ")} in segment ${segment}, not ${member.address}`,
        "Correct one of the two addresses, or leave it out here.",
      );
  }
  if (kind === "static" && members.length > 1)
    scope.reportProblem(
      at,
      "a static gateway can have only one member",
      "Keep one member, or use the kind that matches how the members share the address.",
    );
  const domains = new Set(members.map(({ device }) => scope.devices.get(device)?.mlag ?? ""));
  if (
    kind === "mlag" &&
    members.every(({ device }) => scope.devices.has(device)) &&
    (domains.size > 1 || domains.has(""))
  )
    scope.reportProblem(
      at,
      "the members of a gateway of kind mlag must be in the same MLAG domain",
      "Use the same mlag value for them, or use kind hsrp or vrrp, where both switches of an MLAG pair forward traffic.",
    );
}
