/** Converts vCenter's VMs and the rules of their cluster. Pure. */
import { isIP } from "node:net";
import { macText } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { HostName, ManagedNic, ManagedRule, PowerState, VmId } from "@trunkline/model";
import { doubtAboutPort, groupOfPort } from "./port-groups.ts";
import type { PortGroup } from "./port-groups.ts";
import { itemsOf, plainName } from "./properties.ts";
import type { VimObject } from "./properties.ts";
import { find, findAll, isTrue, textAt, textsAt } from "./xml.ts";
import type { Element } from "./xml.ts";

export const devicesPath = "config.hardware.device";

/** The API cannot select devices by their kind. Keeps only the NICs of a VM, and the addresses of its guest. */
export function trimVmValue(path: string, value: Element): Element {
  if (path === devicesPath) return { ...value, children: value.children.filter(isNic) };
  if (path !== "guest.net") return value;
  const isUsed = ({ name }: Element): boolean => name === "deviceConfigId" || name === "ipAddress";
  return { ...value, children: value.children.map((nic) => ({ ...nic, children: nic.children.filter(isUsed) })) };
}

const isNic = ({ children }: Element): boolean =>
  children.some(({ name }) => name === "macAddress" || name === "addressType");

export function powerOf({ values }: VimObject): PowerState {
  const state = values.get("runtime.powerState")?.text;
  // A suspended VM has no process, and holds no memory.
  return state === "poweredOn" ? "running" : state === "poweredOff" || state === "suspended" ? "shutoff" : "other";
}

export function nicsOf(vm: VimObject, groups: ReadonlyMap<string, PortGroup>): readonly ManagedNic[] {
  const state = powerOf(vm) === "running" ? "connectable.connected" : "connectable.startConnected";
  return itemsOf(vm, devicesPath).map((device) => {
    const key = textAt(device, "key");
    const name = textAt(device, "deviceInfo.label") ?? `device ${key}`;
    const reported = itemsOf(vm, "guest.net").filter((nic) => textAt(nic, "deviceConfigId") === key);
    const addresses = reported.flatMap((nic) => textsAt(nic, "ipAddress")).filter(isRoutable);
    return defined({
      name,
      mac: macText(textAt(device, "macAddress") ?? ""),
      ...networkOf(name, device, groups),
      isConnected: textAt(device, state) !== "false",
      addresses,
    });
  });
}

/** Guests give themselves link-local addresses, which say nothing about the network. */
const isRoutable = (address: string): boolean =>
  isIP(address) !== 0 && !/^(?:fe80:|169\.254\.|0\.0\.0\.0)|%/i.test(address);

function networkOf(
  name: string,
  device: Element,
  groups: ReadonlyMap<string, PortGroup>,
): Pick<ManagedNic, "network" | "unknown" | "doubt"> {
  const backing = find(device, "backing");
  if (device.type === "VirtualSriovEthernetCard")
    return { network: "", unknown: `${name} uses SR-IOV, past the virtual switch` };
  if (find(backing, "opaqueNetworkId") !== undefined)
    return { network: "", unknown: `${name} is in an NSX segment, whose paths Trunkline cannot follow` };
  const key = textAt(backing, "port.portgroupKey");
  const port = textAt(backing, "port.portKey");
  const group = groupOfPort(groups, key, port);
  const network = key === undefined ? plainName(textAt(backing, "deviceName") ?? "") : (group?.name ?? "");
  if (network !== "") return { network, doubt: group && doubtAboutPort(group, port) };
  return {
    network,
    unknown: key === undefined ? `${name} has no port group` : `the login cannot see the port group ${key} of ${name}`,
  };
}

/** @param config the cluster's `configurationEx`. */
export function rulesOf(
  config: Element | undefined,
  vms: ReadonlyMap<string, VmId>,
  hosts: ReadonlyMap<string, HostName>,
): readonly ManagedRule[] {
  const group = (name: string | undefined) => findAll(config, "group").find((one) => textAt(one, "name") === name);
  const vmsIn = (owner: Element | undefined) => textsAt(owner, "vm").flatMap((key) => vms.get(key) ?? []);
  return findAll(config, "rule").flatMap((rule): readonly ManagedRule[] => {
    const base = {
      name: textAt(rule, "name") ?? `rule-${textAt(rule, "key")}`,
      isEnabled: isTrue(find(rule, "enabled")),
    };
    if (rule.type === "ClusterAffinityRuleSpec" || rule.type === "ClusterAntiAffinityRuleSpec") {
      const kind = rule.type === "ClusterAffinityRuleSpec" ? "together" : "apart";
      return vmsIn(rule).length < 2 ? [] : [{ ...base, kind, level: "must", vms: vmsIn(rule), hosts: [] }];
    }
    // The other rules order the start of VMs.
    if (rule.type !== "ClusterVmHostRuleInfo") return [];
    const [allowed, members] = [textAt(rule, "affineHostGroupName"), vmsIn(group(textAt(rule, "vmGroupName")))];
    const listed = textsAt(group(allowed ?? textAt(rule, "antiAffineHostGroupName")), "host").flatMap(
      (key) => hosts.get(key) ?? [],
    );
    const level = isTrue(find(rule, "mandatory")) ? "must" : "should";
    return members.length === 0
      ? []
      : [{ ...base, kind: allowed === undefined ? "off" : "on", level, vms: members, hosts: listed }];
  });
}
