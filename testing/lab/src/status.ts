import { openCompleteLab } from "./complete/complete-lab.ts";
import { openContainerLab } from "./containers/container-lab.ts";
import type { LabOptions, LabStatus } from "./lab-status.ts";
import { runUnchecked } from "./process/run.ts";
import { powerOf } from "./power/controller-files.ts";
import { openPlan } from "./plan.ts";
import { switchAgents } from "./switch-agent/agents.ts";
import type { HostPlan, LabPlan } from "./topology/lab-plan.ts";
import { listDomains } from "./world/domains.ts";
import type { ShownDomain } from "./world/domains.ts";
import { livingLibvirtd, libvirtUri } from "./world/hypervisor.ts";
import { bridgeExists } from "./world/linux-bridges.ts";
import { vsctl } from "./world/open-vswitch.ts";

export async function labStatus(name: string, options: LabOptions = {}): Promise<LabStatus> {
  const complete = openCompleteLab(name, options) ?? openContainerLab(name, options);
  if (complete !== undefined) return complete.status();
  const { plan } = openPlan(name, options.root);
  const hosts = await Promise.all(
    plan.hosts.map(async (host) => ({ host, domains: await domainsOf(host, options.signal) })),
  );
  const addresses = new Map(plan.vms.map((vm) => [vm.name, vm.address]));
  const present = hosts.flatMap(({ host, domains }) =>
    (domains ?? []).map((domain) => ({ ...domain, host: host.node.name, ip: addresses.get(domain.name) ?? null })),
  );
  const absent = plan.vms
    .filter((vm) => !present.some((domain) => domain.name === vm.name))
    .map((vm) => ({ name: vm.name, host: null, state: "absent" as const, ip: vm.address }));
  return {
    topology: plan.topology,
    hosts: hosts.map(({ host, domains }) => ({
      name: host.node.name,
      libvirtUri: libvirtUri(host),
      state: domains === undefined ? "down" : "up",
      power: powerOf(host.controller),
    })),
    switches: await Promise.all(
      plan.nodes
        .filter(({ kind }) => kind === "switch")
        .map(async ({ name }) => ({ name, state: (await isSwitchUp(plan, name, options.signal)) ? "up" : "down" })),
    ),
    snmp: switchAgents(plan),
    clients: plan.clients.map(({ node, address, system }) => ({
      name: node.name,
      address,
      ssh: system?.ssh === "client",
    })),
    vms: [...present.map(({ name, host, state, ip }) => ({ name, host, state, ip })), ...absent].sort((a, b) =>
      a.name.localeCompare(b.name, "en", { numeric: true }),
    ),
  };
}

async function isSwitchUp(plan: LabPlan, name: string, signal: AbortSignal | undefined): Promise<boolean> {
  const bridge = plan.bridges.find(({ node }) => node.name === name);
  if (bridge !== undefined) return (await runUnchecked(vsctl(bridge, ["show"]), { signal })).exitCode === 0;
  const bridges = plan.linuxBridges.filter(({ node }) => node.name === name);
  return (await Promise.all(bridges.map((linux) => bridgeExists(linux, signal)))).every(Boolean);
}

async function domainsOf(host: HostPlan, signal: AbortSignal | undefined): Promise<readonly ShownDomain[] | undefined> {
  if (livingLibvirtd(host) === undefined) return undefined;
  try {
    return await listDomains(host, signal);
  } catch {
    return undefined;
  }
}
