/** Finds what would start a VM on its old host beside a copy that a failover has started. */
import { unknown } from "@trunkline/migration";
import { commandLine, listText } from "@trunkline/model";
import type { HostFacts, HostName, VmStarter } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { Hypervisor, OperatingSystem } from "@trunkline/ports";
import type { Finding, Question } from "./finding.ts";

interface Hosts {
  readonly system: (host: HostName) => Pick<OperatingSystem, "vmStarters"> | undefined;
  readonly hypervisor: (host: HostName) => Pick<Hypervisor, "storedDefinition">;
}

type Host = Pick<HostFacts, "host" | "vms">;

/** A host without other starters and without saved memory has no finding. */
export const starterQuestions = (world: Hosts, observed: readonly Host[]): readonly Question[] =>
  observed.map((facts) => ({
    area: "hosts",
    name: `${facts.host} boot`,
    ask: async (signal) => await findingsOf(world, facts, signal),
  }));

async function findingsOf(world: Hosts, { host, vms }: Host, signal: AbortSignal): Promise<readonly Finding[]> {
  const about = { area: "hosts", name: `${host} boot`, isNeeded: false } as const;
  const starters = (await world.system(host)?.vmStarters(signal)) ?? unknown(noShell);
  const findings: Finding[] = starters.known
    ? starters.value.map(({ name, fix }) => ({
        ...about,
        state: "degraded",
        message: `${name} starts the VMs that ran at the last shutdown, also those without autostart`,
        consequence: "a VM that was started on another host meanwhile runs twice, and damages its disks",
        fix: `on ${host}: ${fix}`,
      }))
    : [{ ...about, state: "unknown", message: `libvirt-guests and qemu.conf not checked: ${starters.why}` }];
  for (const { id, name, power } of vms)
    if (power === "shutoff" && (await world.hypervisor(host).storedDefinition(id, signal))?.hasSavedMemory === true)
      findings.push(savedFinding(host, name, starters.known ? starters.value : []));
  return findings;
}

function savedFinding(host: HostName, vm: string, starters: readonly VmStarter[]): Finding {
  const names = starters.map(({ name }) => name);
  const [start, discard] = [commandLine`trunkline vm start ${vm}`, commandLine`virsh managedsave-remove ${vm}`];
  return {
    area: "hosts",
    name: `${host} saved memory`,
    isNeeded: false,
    state: "degraded",
    message: `${vm} has saved memory${names.length === 0 ? "" : `, which ${listText(names, "or")} may resume at the next boot`}`,
    consequence: "if the VM has run on another host since, its next start on this host damages its disks",
    fix: `if the VM has not run since: ${start}; otherwise, on ${host}: ${discard}`,
  };
}
