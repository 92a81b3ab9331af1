/** Finds the leaves whose configuration shows that no tunnel can leave them. */
import { isInSubnet } from "@trunkline/fabric";
import { listText } from "@trunkline/model";
import type { InterfaceConfig } from "../switch-config.ts";
import type { Defect } from "../tunnel-config.ts";
import type { Cabling } from "./cabling.ts";
import { isShutDown } from "./switches.ts";
import type { Switch, SwitchPort } from "./switches.ts";

/** Returns a defect if the leaf has interfaces for the underlay, and none of them works. */
export function underlayDefect(owner: Switch, cabling: Cabling): Defect | undefined {
  const { interfaces, tunnel } = owner.config;
  const portsOf = ({ role, name, parent = "" }: InterfaceConfig): readonly SwitchPort[] =>
    role === "svi" ? [] : owner.portsNamed(role === "subinterface" ? parent : name);
  const mayCarryTunnels = (one: InterfaceConfig): boolean => {
    const { role, vlans, vlan = 0, vrf = "default", parent, addresses, isUnnumbered } = one;
    const isRouted =
      role === "svi"
        ? tunnel?.vnis.has(vlan) !== true
        : role === "subinterface" ||
          (["port", "lag"].includes(role) && vlans.kind === "routed" && parent === undefined);
    // The readers of Junos and Cumulus do not tell an unnumbered interface from an unused one.
    const mayBeUnnumbered = isUnnumbered ?? ["junos", "cumulus", "nvue"].includes(owner.config.platform);
    return isRouted && vrf === "default" && (addresses.length > 0 || mayBeUnnumbered);
  };
  const isBroken = (port: SwitchPort): boolean => {
    const far = cabling.farEnd(port);
    const [own, others = []] = [port.logical.addresses, far?.logical.addresses];
    const isElsewhere =
      own.length > 0 && others.length > 0 && !own.some((subnet) => others.some((other) => isInSubnet(other, subnet)));
    return isShutDown(port) || (far !== undefined && isShutDown(far)) || isElsewhere;
  };
  const isClosed = (one: InterfaceConfig): boolean =>
    one.isShutDown === true || (portsOf(one).length > 0 && portsOf(one).every(isBroken));
  const candidates = [...interfaces.values()].filter(mayCarryTunnels);
  const uplinks = candidates.filter(({ role }) => role !== "svi");
  const [first] = uplinks;
  if (first === undefined || !candidates.every(isClosed)) return undefined;
  const names = listText(uplinks.map(({ name }) => name));
  return {
    cause: "underlay",
    stopsAll: true,
    text: `has no routed way for its tunnels: ${names} ${uplinks.length === 1 ? "is" : "are"} shut down at one end, or in another subnet than the other end`,
    line: first.line,
  };
}
