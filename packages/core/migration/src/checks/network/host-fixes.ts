/**
 * Fixes for the firewall and the bridges of a host, with the programs that manage them there. Each changes the running
 * state and the stored one separately: a reload would drop unsaved rules, or take the ports of running VMs off the bridge.
 */
import { untilNextBoot } from "@trunkline/fabric";
import { commandLine } from "@trunkline/model";
import type { FirewallChain } from "../../firewall/rules.ts";
import type { Known } from "../known.ts";
import type { ClosedPorts, Firewalld, NetworkTools } from "./network-tools.ts";
import type { HostBridge } from "./nic-facts.ts";

type ToolsReading = Known<NetworkTools> | undefined;

const toolsIn = (reading: ToolsReading): Partial<NetworkTools> => (reading?.known === true ? reading.value : {});

/** @param address the address at which the host receives migrations. */
export function openPortsFix(host: string, address: string, closed: ClosedPorts | undefined): string {
  const { first = 49_152, last = 49_215, tools } = closed ?? {};
  const { firewalld, hasUfw, deviceByAddress } = toolsIn(tools);
  if (firewalld !== undefined) {
    const zone = zoneOf(firewalld, deviceByAddress?.get(address));
    const note = firewalld.hasSourceZones
      ? "; : 'if a zone lists the other hosts as sources, name that zone instead'"
      : "";
    return `on ${host}: ${nowAndStored(commandLine`firewall-cmd --zone=${zone} --add-port=${first}-${last}/tcp`)}${note}`;
  }
  if (hasUfw === true)
    return `on ${host}: ${commandLine`ufw allow ${first === last ? first : `${first}:${last}`}/tcp`}`;
  return `open TCP ports ${first} to ${last} (migration_port_min and _max of /etc/libvirt/qemu.conf) in the firewall of ${host}, and in any firewall between the hosts`;
}

/** @param chain the chain that drops the bridged packets. */
export function passBridgeFix(host: string, bridge: string, chain: FirewallChain, tools: ToolsReading): string {
  const { program, family, table, name, hook } = chain;
  const { firewalld, hasUfw } = toolsIn(tools);
  // Since release 2.2, firewalld locks its table against nft.
  if (table === "firewalld" && hook === "forward") {
    if (firewalld === undefined)
      return `add ${bridge} to a zone of firewalld that has forwarding; on ${host}: firewall-cmd --list-all-zones`;
    const zone = zoneOf(firewalld, bridge);
    const steps = [
      commandLine`firewall-cmd --zone=${zone} --change-interface=${bridge}`,
      commandLine`firewall-cmd --zone=${zone} --add-forward`,
    ].map(nowAndStored);
    return `on ${host}: ${steps.join("; ")}; : 'this passes traffic between all interfaces of the zone'`;
  }
  if (family === "bridge" || hook !== "forward") {
    const list =
      program === "nft" ? commandLine`nft list table ${family} ${table}` : commandLine`${program} -t ${table} -L`;
    return `accept the VM's traffic in the chain ${name}; on ${host}: ${list}`;
  }
  if (hasUfw === true && table === "filter" && name === "FORWARD")
    return `on ${host}: ${commandLine`ufw route allow in on ${bridge} out on ${bridge}`}`;
  const quoted = JSON.stringify(bridge);
  const command =
    program === "nft"
      ? commandLine`nft insert rule ${family} ${table} ${name} iifname ${quoted} oifname ${quoted} accept`
      : commandLine`${program} -t ${table} -I ${name} -i ${bridge} -o ${bridge} -j ACCEPT`;
  return `on ${host}: ${command}; ${untilNextBoot("add this rule, which passes all traffic inside the bridge, to the saved firewall")}`;
}

export function spanningTreeFix(
  host: string,
  { name, make, uplinks }: Pick<HostBridge, "name" | "make" | "uplinks">,
  tools: ToolsReading,
): string {
  if (uplinks?.length !== 1)
    return `shorten the forward delay of ${name}, or join its uplinks in a bond; without spanning tree, they could form a loop`;
  if (make !== "linux") return `on ${host}: ${commandLine`ovs-vsctl set bridge ${name} stp_enable=false`}`;
  const now = `on ${host}: ${commandLine`ip link set dev ${name} type bridge stp_state 0`}`;
  const { profileByDevice, netplanDevices } = toolsIn(tools);
  const profile = profileByDevice?.get(name);
  if (profile !== undefined) return `${now}; ${commandLine`nmcli connection modify ${profile} bridge.stp no`}`;
  const key = `bridges.${name.replaceAll(".", "\\.")}.parameters.stp=false`;
  if (netplanDevices?.includes(name) === true) return `${now}; ${commandLine`netplan set ${key}`}`;
  return `${now}; ${untilNextBoot("bridge.stp no (NetworkManager), stp: false (netplan) or bridge_stp off (ifupdown)")}`;
}

const zoneOf = ({ zoneByDevice, defaultZone }: Firewalld, device = ""): string =>
  zoneByDevice.get(device) ?? defaultZone;

const nowAndStored = (command: string): string => `${command}; ${command} --permanent`;
