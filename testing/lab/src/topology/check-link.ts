import { INTERFACE_NAME_BYTES } from "../limits.ts";
import type { Problem, DocumentPath, Part } from "./problem.ts";
import type { TopologyParts, WrittenNames } from "./parts.ts";
import { isInSeveral } from "./schema.ts";
import type { LinkEndSpec, LinkSpec } from "./schema.ts";

export const UNDERLAY_PREFIX = "u-";
const RESERVED_NAMES = /^(br0|lo|v[0-9]+|vnet[0-9]+|gw[0-9].*|under[0-9]+|u-.*|ovs-.*)$/;

export function checkLink(link: Part<LinkSpec>, parts: TopologyParts, names: WrittenNames): readonly Problem[] {
  const ends = (["a", "b"] as const).flatMap((side) => {
    const end = link.value[side];
    const path = [...link.path, side];
    return checkEnd(end, path, parts, names);
  });
  return [...ends, ...checkKind(link, parts)];
}

function checkEnd(end: LinkEndSpec, path: DocumentPath, parts: TopologyParts, names: WrittenNames): Problem[] {
  const problems: Problem[] = [];
  const addProblem = (key: string, message: string, hint: string) =>
    problems.push({ path: [...path, key], message, hint });
  if (!names.devices.includes(end.device)) {
    addProblem("device", `there is no device "${end.device}"`, `Choose one of ${names.devices.join(", ")}.`);
    return problems;
  }
  for (const vlan of [...(end.trunk ?? []), ...(end.access === undefined ? [] : [end.access])]) {
    if (names.vlans.includes(vlan)) continue;
    const key = end.access === vlan ? "access" : "trunk";
    addProblem(key, `there is no VLAN "${vlan}"`, `Choose one of ${names.vlans.join(", ")}.`);
  }
  if (RESERVED_NAMES.test(end.port)) {
    addProblem("port", `"${end.port}" is a reserved name of the lab`, "Choose another one, such as up1 or p-sw2.");
  }
  switch (kindOf(end, parts)) {
    case "switching":
      if ((end.trunk === undefined) === (end.access === undefined)) {
        const hint = "Set trunk: [VLANs] towards a host or switch, or access: VLAN towards a SAN or client.";
        addProblem("port", "the port needs either trunk or access", hint);
      }
      break;
    case "routing":
      problems.push(...checkRouterEnd(end, path, parts));
      break;
    case "plain":
      if (end.trunk !== undefined || end.access !== undefined) {
        addProblem("port", `${end.device} has no VLAN settings`, "Set trunk or access at the other end of the link.");
      }
      break;
    case "broken":
      break;
  }
  return problems;
}

/** The port of a router, or of a client in several VLANs, is an access port in the VLAN of an interface. */
function checkRouterEnd(end: LinkEndSpec, path: DocumentPath, parts: TopologyParts): Problem[] {
  const clients = parts.clients.map(({ value }) => ({
    name: value.name,
    interfaces: [{ segment: value.segment }, ...value.interfaces],
  }));
  const segments = [...parts.routers.map(({ value }) => value), ...clients]
    .filter(({ name }) => name === end.device)
    .flatMap(({ interfaces }) => interfaces.map(({ segment }) => segment));
  if (end.access === undefined || end.trunk !== undefined) {
    const message = `ports of ${end.device} must be access ports`;
    return [{ path: [...path, "port"], message, hint: `Set access to one of ${segments.join(", ")}.` }];
  }
  if (segments.includes(end.access)) return [];
  const message = `${end.device} has no interface in "${end.access}"`;
  return [{ path: [...path, "access"], message, hint: `It has interfaces in ${segments.join(", ")}.` }];
}

function checkKind(link: Part<LinkSpec>, parts: TopologyParts): Problem[] {
  const { a, b, kind, dci, filters } = link.value;
  const problems: Problem[] = [];
  const addProblem = (key: string, message: string, hint: string) =>
    problems.push({ path: [...link.path, key], message, hint });
  const kinds = [kindOf(a, parts), kindOf(b, parts)];
  if (kinds.includes("broken")) return problems;
  const isSwitching = kinds.every((end) => end === "switching");
  const switches = parts.switches.map((part) => part.value.name);
  if (kind !== "dci" && dci !== undefined)
    addProblem("dci", "dci is only valid for links of kind: dci", "Set kind: dci, or remove dci.");
  if (kind === "dci" && !(switches.includes(a.device) && switches.includes(b.device) && a.trunk && b.trunk)) {
    addProblem("kind", "a dci link must connect trunk ports of two switches", "Set trunk: [VLANs] at both ends.");
  }
  if (kind === "dci" && [a, b].some((end) => end.port.length + UNDERLAY_PREFIX.length > INTERFACE_NAME_BYTES)) {
    const hint = `The underlay device is called ${UNDERLAY_PREFIX}PORT. Use at most ${INTERFACE_NAME_BYTES - UNDERLAY_PREFIX.length} characters.`;
    addProblem("kind", "the name of a port of the dci link is too long", hint);
  }
  const hasLinuxBridge = [...parts.hosts, ...parts.switches].some(
    ({ value }) => value.network !== "open-vswitch" && [a.device, b.device].includes(value.name),
  );
  if (filters !== undefined && (!isSwitching || hasLinuxBridge)) {
    addProblem(
      "filters",
      "filters need a host or switch with Open vSwitch at both ends",
      "Remove the filters, or set network: open-vswitch at both ends.",
    );
  }
  return problems;
}

function kindOf(end: LinkEndSpec, parts: TopologyParts): "switching" | "routing" | "plain" | "broken" {
  const isAmong = (list: readonly Part<{ readonly name: string }>[]) =>
    list.some((part) => part.value.name === end.device);
  if (isAmong([...parts.hosts, ...parts.switches])) return "switching";
  if (isAmong([...parts.routers, ...parts.clients.filter(({ value }) => isInSeveral(value))])) return "routing";
  return isAmong([...(parts.san ? [parts.san] : []), ...parts.clients]) ? "plain" : "broken";
}
