import { gapSubject, indexFabric, repairText, vlanReach } from "@trunkline/fabric";
import { commandLine } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { openPortsFix } from "./host-fixes.ts";
import { lackText } from "./vlan-trunked.ts";

interface PathFacts extends Pick<MoveFacts, "source" | "target" | "fabric" | "migrationNetwork"> {
  readonly targetHost: Pick<MoveFacts["targetHost"], "known">;
}

export function migrationNetwork(facts: PathFacts): readonly CheckResult[] {
  const rule = "migration-network";
  const { source, target } = facts;
  const { sourceAddress, targetAddress, vlan, reaches, isPortOpen, lostBytes, isFound, avoided } =
    facts.migrationNetwork;
  const { pingFailure, untestedBytes, listenAddress, isConfigured, closedPorts } = facts.migrationNetwork;
  const subject = `${source} to ${target}`;
  // The migration address is unknown because the target does not answer.
  if (targetAddress === undefined && !facts.targetHost.known)
    return [{ rule, severity: "unknown", subject, message: `${target} did not report its migration address` }];
  if (targetAddress === undefined)
    return [
      {
        rule,
        severity: "warn",
        subject,
        message: `${target} has no separate migration address: memory would be sent to the address of its host name`,
        fix: "add migration.address of the host to the inventory",
      },
    ];
  // Names and IPv6 addresses have several spellings, so only IPv4 addresses are compared.
  if (isConfigured !== true && /^[\d.]+$/.test(listenAddress ?? "") && listenAddress !== targetAddress)
    return [
      {
        rule,
        severity: "block",
        subject,
        message: `${target} accepts migrations only at ${listenAddress}, but its migration address in Trunkline is ${targetAddress}`,
        fix: `use the same address as migration.address of the inventory, and as migration_address in /etc/libvirt/qemu.conf on ${target}`,
      },
    ];
  const results: CheckResult[] = [];
  if (vlan !== undefined && facts.fabric.devices.some((device) => device.name === target)) {
    const index = indexFabric(facts.fabric);
    const reach = vlanReach(index, vlan, target, source);
    if (reach.kind === "missing")
      for (const [at, gap] of reach.gaps.entries())
        results.push({
          rule,
          // A packet test is better proof than a description: if packets arrived, the description is wrong.
          severity: reaches.known && reaches.value ? "warn" : "block",
          subject: gapSubject(gap),
          message: lackText(index, gap).replace(`VLAN ${vlan}`, `the migration VLAN ${vlan}`),
          fix: repairText(index, reach.repair.slice(at, at + 1)),
        });
  }
  const assumedPorts =
    facts.migrationNetwork.arePortsAssumed === true
      ? `; libvirt's default migration ports are assumed, because qemu.conf on ${target} cannot be read`
      : "";
  const portRemark =
    isPortOpen?.known === false ? `; libvirt's migration port was not tested: ${isPortOpen.why}` : assumedPorts;
  if (!reaches.known)
    results.push({
      rule,
      severity: "unknown",
      subject,
      message: `it could not be tested whether ${sourceAddress ?? source} reaches ${targetAddress}: ${reaches.why}`,
      fix: `on ${source}: ${commandLine`ping -c 3 ${targetAddress}`}`,
    });
  else if (reaches.value && pingFailure !== undefined && untestedBytes !== undefined)
    results.push({
      rule,
      severity: "unknown",
      subject,
      message: `${source} reaches ${targetAddress} by TCP, but packets of ${untestedBytes} bytes could not be tested: ${pingFailure}`,
      fix: `allow ping from ${source} to ${targetAddress}, or check the MTU of every switch between them`,
    });
  else if (reaches.value && isPortOpen?.known === true && !isPortOpen.value)
    results.push({
      rule,
      severity: "block",
      subject,
      message: `${source} reaches ${targetAddress}, but a firewall blocks the TCP port on which libvirt receives the memory${assumedPorts}`,
      fix: openPortsFix(target, targetAddress, closedPorts),
    });
  else if (reaches.value && lostBytes !== undefined)
    results.push({
      rule,
      severity: "block",
      subject,
      message: `small packets from ${source} reach ${targetAddress}, but packets of ${lostBytes} bytes are lost: the migration would fail`,
      fix: carryWhole(source, targetAddress, lostBytes),
    });
  else if (reaches.value && avoided !== undefined)
    results.push({
      rule,
      severity: "warn",
      subject,
      message: `memory is sent to ${targetAddress}, because packets of ${avoided.lostBytes} bytes are lost in the faster network of ${avoided.targetAddress}${portRemark}`,
      fix: carryWhole(source, avoided.targetAddress, avoided.lostBytes),
    });
  else if (reaches.value)
    results.push({
      rule,
      severity: isPortOpen?.known === false ? "unknown" : "pass",
      subject,
      message: `${source} reaches ${targetAddress}${isFound === true ? ", in the fastest network that both hosts use" : " over the migration network"}${pingFailure === undefined ? "" : `; tested by TCP, because ${pingFailure}`}${portRemark}`,
    });
  else if (pingFailure !== undefined)
    results.push({
      rule,
      severity: "block",
      subject,
      message: `${source} does not reach ${targetAddress} over the migration network: a TCP connection to libvirt's migration port fails, and ${pingFailure}${assumedPorts}`,
      fix: `check the address, the VLAN and the links between them, and the firewall; ${openPortsFix(target, targetAddress, closedPorts)}`,
    });
  else
    results.push({
      rule,
      severity: "block",
      subject,
      message: `${source} does not reach ${targetAddress} over the migration network`,
      fix: `check the address, the VLAN and the links between them, and that ping is allowed; on ${source}: ${commandLine`ping -c 3 ${targetAddress}`}`,
    });
  return results;
}

/**
 * Returns the fix for a path with a too small MTU. The headers of IP and ICMP are not part of the size that ping
 * expects.
 */
const carryWhole = (source: string, address: string, bytes: number): string =>
  `configure an MTU of ${bytes} bytes on every switch between them, or reduce the MTU on both hosts; on ${source}: ${commandLine`ping -M do -s ${bytes - (address.includes(":") ? 48 : 28)} ${address}`}`;
