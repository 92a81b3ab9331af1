import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { LabContext } from "../context.ts";
import type { GuestImage } from "../guest-image/build.ts";
import { LabError } from "../lab-error.ts";
import { GUEST_START_TIMEOUT_MS } from "../limits.ts";
import { tailOf } from "../process/daemon.ts";
import { powerOf } from "../power/controller-files.ts";
import { run } from "../process/run.ts";
import { forEachInParallel, waitFor } from "../process/wait.ts";
import type { HostPlan, LabPlan, VmPlan } from "../topology/lab-plan.ts";
import { domainXmlOf } from "../world/domain-xml.ts";
import { listDomains } from "../world/domains.ts";
import type { Emulator } from "../world/emulator.ts";
import { virsh } from "../world/hypervisor.ts";
import { ensureLocalDisk } from "../world/local-disks.ts";
import { inNamespace } from "../world/namespaces.ts";
import { askGuest } from "./status.ts";
import { createStored, startStored } from "./stored-guests.ts";

/**
 * Queries every host before any VM starts, and fails if a host does not answer: starting a migrated VM a second time
 * would damage its disk.
 */
export async function ensureGuests(context: LabContext, emulator: Emulator, image: GuestImage): Promise<void> {
  const { plan, signal } = context;
  const domains = async (host: HostPlan) => (await listDomains(host, signal)).map((domain) => ({ ...domain, host }));
  const present = (await Promise.all(plan.hosts.map(domains))).flat();
  const missing = plan.vms.filter((vm) => !present.some((domain) => domain.name === vm.name));
  await forEachInParallel(
    missing.filter(({ disk }) => disk !== "shared"),
    async (vm) => {
      context.log(`${vm.name}: starting on ${vm.host}`);
      await createDomain(hostOf(plan, vm.host), vm, domainXmlOf(plan, vm, emulator, image), signal);
    },
  );
  // Sequential per host: virt-install creates a storage pool for the first disk and reuses it for the next one.
  await forEachInParallel(plan.hosts, async (host) => {
    for (const vm of missing.filter((each) => each.disk === "shared" && each.host === host.node.name)) {
      context.log(`${vm.name}: installing on ${vm.host}`);
      await createStored(context, host, vm, { emulator, image });
    }
  });
  const stopped = plan.vms.flatMap((vm) => {
    const [home, ...others] = present.filter((domain) => domain.name === vm.name);
    const isOff = vm.disk === "shared" && home?.state === "shutoff" && others.length === 0;
    return isOff ? [{ vm, host: home.host }] : [];
  });
  await forEachInParallel(stopped, async ({ vm, host }) => {
    context.log(`${vm.name}: starting again on ${host.node.name}`);
    await startStored(host, vm, signal);
  });
  const started = stopped.map(({ vm }) => vm.name);
  const paused = present
    .filter(({ name, state }) => state !== "running" && !started.includes(name))
    .map((domain) => domain.name);
  const running = plan.vms.filter((vm) => !paused.includes(vm.name));
  await forEachInParallel(running, (vm) => waitForGuest(context, vm));
}

/** Returns the host of each VM. During a migration, prefers the host where the VM is running. */
export async function placementOf(
  plan: LabPlan,
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<string, string>> {
  const powered = plan.hosts.filter(({ controller }) => powerOf(controller) === "on");
  const domains = await Promise.all(
    powered.map(async (host) =>
      (await listDomains(host, signal)).map(({ name, state }) => ({ name, state, host: host.node.name })),
    ),
  );
  const running = domains
    .flat()
    .toSorted((one, other) => Number(one.state === "running") - Number(other.state === "running"));
  return new Map(running.map(({ name, host }) => [name, host]));
}

/** Creates a transient domain, which disappears when it stops. `ensureGuests` relies on this to find missing VMs. */
export async function createDomain(host: HostPlan, vm: VmPlan, xml: string, signal?: AbortSignal): Promise<void> {
  for (const file of [vm.definition, vm.console]) mkdirSync(dirname(file), { recursive: true });
  writeFileSync(vm.definition, xml);
  if (vm.disk === "local") ensureLocalDisk(host, vm);
  await run(virsh(host, ["create", vm.definition]), { signal });
}

export function clientCommandOf(plan: LabPlan, name?: string): readonly string[] {
  const client = name === undefined ? plan.clients[0] : plan.clients.find(({ node }) => node.name === name);
  if (client !== undefined) return inNamespace(client.node.namespace, []);
  throw new LabError("lab.not-found", `The lab ${plan.lab} has no client "${name}"`, {
    hint: `Its clients are ${plan.clients.map(({ node }) => node.name).join(", ")}.`,
  });
}

/**
 * Selects the client that connects to a guest: the named client, else a client in the guest's segment (no gateway
 * needed), else the first client. LISP labs use the first client, because its packets also make the routers find silent
 * VMs.
 */
export function askingClientCommand(plan: LabPlan, vm: VmPlan, from?: string): readonly string[] {
  if (from !== undefined) return clientCommandOf(plan, from);
  const isBridged = plan.lisp.length === 0;
  const near = plan.clients.find(({ segment }) => isBridged && segment.name === vm.segment.name);
  return clientCommandOf(plan, near?.node.name);
}

export function hostOf(plan: LabPlan, name: string): HostPlan {
  const host = plan.hosts.find((candidate) => candidate.node.name === name);
  if (host !== undefined) return host;
  throw new LabError("lab.not-found", `The lab ${plan.lab} has no host "${name}"`, {
    hint: `Its hosts are ${plan.hosts.map((candidate) => candidate.node.name).join(", ")}.`,
  });
}

async function waitForGuest(context: LabContext, vm: VmPlan): Promise<void> {
  const client = askingClientCommand(context.plan, vm);
  const answer = await waitFor(() => askGuest(client, vm, { signal: context.signal }), {
    timeoutMs: GUEST_START_TIMEOUT_MS,
    signal: context.signal,
  });
  if (answer !== undefined) {
    context.log(`${vm.name}: answers at ${vm.address}`);
    return;
  }
  const output = tailOf(vm.console);
  throw new LabError(
    "lab.guest",
    `The guest ${vm.name} does not answer at ${vm.address}. Its console says:\n${output}`,
    {
      hint: `Read ${vm.console}. Check with \`trunkline lab status\` that the VM is running, and that its VLAN reaches the client.`,
      details: { vm: vm.name, console: vm.console },
    },
  );
}
