/** Linux isolates ports only within one bridge. VMs with isolated ports on two hosts reach each other through the switch. */
import type { CheckResult, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { bridgeOfNic, endsAtHost, networkOfNic } from "./nic-facts.ts";

export const portsStayIsolated = (facts: MoveFacts): readonly CheckResult[] =>
  facts.vm.nics.flatMap((nic) => isolationOf(facts, nic) ?? []);

function isolationOf(facts: MoveFacts, nic: VmNic): CheckResult | undefined {
  const { vm, source, target, sourceNetworking, targetNetworking } = facts;
  const bridge = bridgeOfNic(nic, sourceNetworking);
  const isByNetwork = networkOfNic(nic, sourceNetworking)?.isolatesPorts === true;
  const isIsolated = nic.isIsolated === true || isByNetwork || bridge?.isolatedPorts?.includes(nic.port ?? "") === true;
  if (!isIsolated || nic.port === undefined || source === target) return undefined;
  const about = { subject: `${vm.name}/${nic.mac}` } as const;
  const onTarget = networkOfNic(nic, targetNetworking);
  if (isByNetwork && onTarget !== undefined && onTarget.isolatesPorts !== true)
    return {
      ...about,
      rule: "network-filter",
      severity: "warn",
      message: `the network ${onTarget.name} isolates its ports on ${source}, but not on ${target}`,
      fix: `add <port isolated='yes'/> to the network on ${target}`,
    };
  const others = bridge?.isolatedPorts?.filter((port) => port !== nic.port);
  if (endsAtHost(nic, sourceNetworking) === true || others?.length === 0) return undefined;
  const fix = `migrate all of them to ${target}, or isolate them on the switch with a private VLAN`;
  const effect = `isolation acts only within one bridge, so ${vm.name} on ${target} could reach`;
  if (bridge === undefined || others === undefined)
    return {
      ...about,
      rule: "isolated-ports",
      severity: "unknown",
      message: `the port of ${vm.name} is isolated, and ${source} does not list its other ports; ${effect} their VMs`,
      fix,
    };
  return {
    ...about,
    rule: "isolated-ports",
    severity: "warn",
    message: `the port of ${vm.name} is isolated from ${others.join(", ")} on ${bridge.name}; ${effect} these VMs`,
    fix,
  };
}
