/** The inventory file, with which a controller connects to the lab's hosts, switches, links, probes and services. */
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hostName } from "@trunkline/model";
import type { Inventory, SwitchAccess } from "@trunkline/model";
import { stringify } from "yaml";
import { fabricFileOf } from "./fabric.ts";
import { ECHO_PORT, STATUS_PORT } from "./guest/status.ts";
import { powerAccessTo } from "./power/controller.ts";
import { whilePowered } from "./power/controller-files.ts";
import type { StateFile } from "./state/state-file.ts";
import type { HostPlan, LabPlan } from "./topology/lab-plan.ts";
import { keeperPid, libvirtUri } from "./world/hypervisor.ts";
import { inNamespace } from "./world/namespaces.ts";
import { BRIDGE } from "./world/open-vswitch.ts";
import { enterSystem, withoutReboot } from "./world/system.ts";

function inventoryOf(plan: LabPlan, state: StateFile): Inventory {
  const accessTo = (name: string): SwitchAccess => {
    const bridge = plan.bridges.find((candidate) => candidate.node.name === name);
    if (bridge === undefined) throw new Error(`${name} has no bridge`);
    return {
      bridge: BRIDGE,
      ovsdb: `unix:${bridge.databaseSocket}`,
      control: `unix:${bridge.controlSocket}`,
      openflow: `unix:${join(dirname(bridge.controlSocket), `${BRIDGE}.mgmt`)}`,
    };
  };
  const isSwitching = (name: string) => plan.bridges.some((bridge) => bridge.node.name === name);
  // Switches with SNMP agents report their ports and cables.
  const hasAgents = state.state.hasAgents === true;
  return {
    // Gateways are described in fabric.yaml, because switches do not report them.
    ...(plan.gateways.length === 0 ? {} : { fabric: fabricFileOf(plan) }),
    hosts: plan.hosts.map((host) => ({
      name: hostName(host.node.name),
      uri: libvirtUri(host),
      ...(host.bridge === undefined ? {} : { peerUri: `qemu+tcp://${host.managementAddress}/system` }),
      memoryMiB: host.memoryMiB,
      cpuThreads: host.cpuThreads,
      migration: { address: host.migrationAddress, vlan: plan.migrationVlanId, port: host.migrationPort },
      ...(host.bridge === undefined ? {} : { virtualSwitch: accessTo(host.node.name) }),
      shell: shellOf(state, host),
      ...(host.controller === undefined ? {} : { power: powerAccessTo(host.controller) }),
      moveBudget: host.moveBudget,
      // Other lab hosts see the root folder of this machine, which the lab must never update.
      ...(host.system === undefined ? { software: "none" as const } : {}),
    })),
    switches: plan.nodes
      .filter((node) => node.kind === "switch" && isSwitching(node.name) && !hasAgents)
      .map(({ name }) => ({ name, ...accessTo(name) })),
    links: plan.cables
      .filter((cable) => isSwitching(cable.a.node.name) && isSwitching(cable.b.node.name) && !hasAgents)
      .map(({ a, b, capacityBps, moveBudget }) => ({
        a: { device: a.node.name, port: a.port },
        b: { device: b.node.name, port: b.port },
        capacityBps,
        moveBudget,
      })),
    ...(plan.speakers.length === 0
      ? {}
      : {
          evpn: plan.speakers.map(({ node, folder }) => ({
            name: node.name,
            shell: inNamespace(node.namespace, []),
            vtySocket: folder,
          })),
        }),
    probes: plan.clients.map((client) => ({
      name: client.node.name,
      shell: inNamespace(client.node.namespace, []),
      ...(isSwitching(client.attachedTo.device) ? { attachedTo: client.attachedTo, vlan: client.segment.vlanId } : {}),
    })),
    services: plan.vms.map((vm) => ({
      vm: vm.name,
      address: vm.address,
      echoPort: ECHO_PORT,
      statusPort: STATUS_PORT,
    })),
  };
}

/** Fails while the host is off. The host's namespaces may exist even then. */
function shellOf(state: StateFile, host: HostPlan): readonly string[] {
  const enter =
    host.system === undefined
      ? [...withoutReboot, "nsenter", "-t", String(keeperPid({ state }, host)), "-n", "-m", "--"]
      : enterSystem(host.system);
  return host.controller === undefined ? enter : whilePowered(host.controller, enter);
}

export function writeInventory(plan: LabPlan, state: StateFile): Inventory {
  const inventory = inventoryOf(plan, state);
  writeFileSync(join(plan.folder, "inventory.yaml"), stringify(inventory), { mode: 0o600 });
  return inventory;
}
