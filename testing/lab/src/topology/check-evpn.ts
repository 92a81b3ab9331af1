import type { Problem, Part } from "./problem.ts";
import type { TopologyParts } from "./parts.ts";
import { isLeafSwitch } from "./schema.ts";
import type { SwitchSpec } from "./schema.ts";

export function checkEvpn(parts: TopologyParts): readonly Problem[] {
  return [
    ...parts.switches.flatMap((part) => checkSwitch(part, parts)),
    ...checkLoopbacks(parts),
    ...parts.hostRoutes.flatMap(({ path, value }) => {
      if (value.mode !== "vmto" || parts.switches.some((part) => part.value.network === "evpn")) return [];
      const hint = "Add switches with network: evpn, or choose prefix or route-injection.";
      return [{ path: [...path, "mode"], message: "vmto needs EVPN leaves, which announce each VM", hint }];
    }),
  ];
}

function checkSwitch({ path, value }: Part<SwitchSpec>, parts: TopologyParts): readonly Problem[] {
  const isSpeaker = value.network === "evpn";
  if (isSpeaker !== (value.bgp !== undefined)) {
    const message = isSpeaker ? `the leaf ${value.name} has no bgp` : `${value.name} is not a leaf and cannot have bgp`;
    const hint = isSpeaker ? "Add bgp: { as: …, loopback: … }." : "Set network: evpn, or remove bgp.";
    return [{ path: [...path, "bgp"], message, hint }];
  }
  if (!isLeafSwitch(value)) return [];
  const ends = parts.links.flatMap((link) => [link.value.a, link.value.b]).filter((end) => end.device === value.name);
  const routed = value.interfaces.flatMap(({ segment }, index): readonly Problem[] => {
    const count = ends.filter(({ access }) => access === segment).length;
    if (count === 1) return [];
    const message = `${value.name} has ${count} ports in "${segment}"`;
    const hint = `A leaf needs a separate port for each routed segment: exactly one link must end there with access: ${segment}.`;
    return [{ path: [...path, "interfaces", index], message, hint }];
  });
  const served = parts.gateways.flatMap((gateway) =>
    gateway.value.members.flatMap(({ device }, index): readonly Problem[] => {
      const at = [...gateway.path, "members", index, "device"];
      if (device !== value.name) return [];
      if (gateway.value.kind !== "anycast") {
        return [{ path: at, message: `${device} is a leaf`, hint: "Leaves support only gateways of kind: anycast." }];
      }
      if (ends.some(({ access }) => access === gateway.value.segment)) return [];
      const message = `${device} has no port in "${gateway.value.segment}"`;
      return [{ path: at, message, hint: `Add a link that ends at it with access: ${gateway.value.segment}.` }];
    }),
  );
  return [...routed, ...served];
}

function checkLoopbacks({ switches, routers }: TopologyParts): readonly Problem[] {
  const used = new Set<string>();
  return [...switches, ...routers].flatMap(({ path, value }): readonly Problem[] => {
    const loopback = value.bgp?.loopback;
    if (loopback === undefined) return [];
    const isFirst = !used.has(loopback);
    used.add(loopback);
    if (isFirst) return [];
    const message = `the loopback address ${loopback} is used twice`;
    return [{ path: [...path, "bgp", "loopback"], message, hint: "Choose another one." }];
  });
}
