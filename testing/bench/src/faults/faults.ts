import type { Lab } from "@trunkline/lab";
import { setTimeout as pause } from "node:timers/promises";
import { runCommand } from "../command.ts";
import { until } from "../split-brain/command.ts";
import type { ServiceProcess } from "../service-process.ts";

export const faults = [
  "source QEMU",
  "target QEMU",
  "source libvirtd",
  "target libvirtd",
  "controller",
  "link down",
  "target disk full",
] as const;
export const relayFaults = ["sender dies", "receiver dies", "sender hangs", "receiver hangs"] as const;
export type Fault = (typeof faults | typeof relayFaults)[number];

export const phases = ["preparing", "copying", "post-copy", "switching"] as const;
export type Phase = (typeof phases)[number];

export interface FaultContext {
  readonly lab: Lab;
  readonly vm: string;
  readonly source: string;
  readonly target: string;
  /** Found beforehand, because the last pass is shorter than a search. */
  readonly relayPids: ReadonlyMap<string, readonly number[]>;
  readonly service: ServiceProcess;
  readonly restartService: () => Promise<void>;
  readonly signal: AbortSignal;
}

/**
 * Injects a fault. Returns a function that repairs it after a delay, or undefined if its process had already ended. QEMU
 * and the ends of a relay are neither restarted nor continued.
 */
export async function injectFault(fault: Fault, context: FaultContext): Promise<(() => Promise<void>) | undefined> {
  const { lab, source, target, signal } = context;
  switch (fault) {
    case "source QEMU":
      await killQemu(context, source);
      return nothing;
    case "target QEMU":
      await until(async () => (await lab.qemuPids(target, context.vm)).length > 0, "the target has a process", signal);
      await killQemu(context, target);
      return nothing;
    case "sender dies":
    case "sender hangs":
    case "receiver dies":
    case "receiver hangs": {
      const host = fault.startsWith("sender") ? source : target;
      const isHit = signalRelay(context, host, fault.endsWith("dies") ? "SIGKILL" : "SIGSTOP");
      return isHit ? nothing : undefined;
    }
    case "source libvirtd":
      return await killLibvirtd(context, source);
    case "target libvirtd":
      return await killLibvirtd(context, target);
    case "controller":
      await context.service.kill();
      return context.restartService;
    case "link down": {
      const ports = uplinksOf(lab, target);
      await Promise.all(ports.map(async (port) => await lab.linkDown(target, port)));
      return async () => {
        await pause(linkAwayMs, undefined, { signal });
        await Promise.all(ports.map(async (port) => await lab.linkUp(target, port)));
      };
    }
    case "target disk full": {
      await fillUp(context, target);
      return async () => {
        await pause(diskFullMs, undefined, { signal });
        await makeRoom(context, target);
      };
    }
  }
}

async function killQemu({ lab, vm }: FaultContext, host: string): Promise<void> {
  for (const pid of await lab.qemuPids(host, vm)) process.kill(pid, "SIGKILL");
}

function signalRelay({ relayPids }: FaultContext, host: string, signal: NodeJS.Signals): boolean {
  const hit = (relayPids.get(host) ?? []).filter((pid) => {
    try {
      return process.kill(pid, signal);
    } catch {
      return false;
    }
  });
  return hit.length > 0;
}

async function killLibvirtd({ lab, signal }: FaultContext, host: string): Promise<() => Promise<void>> {
  await lab.killLibvirtd(host);
  return async () => {
    await pause(daemonAwayMs, undefined, { signal });
    await lab.startLibvirtd(host);
  };
}

/**
 * Mounts a file system without free space or inodes over the folders of libvirt and QEMU, so that writing fails with
 * ENOSPC.
 */
async function fillUp({ lab, signal }: FaultContext, host: string): Promise<void> {
  for (const folder of written)
    await runCommand(
      [...lab.hostCommand(host), "mount", "-t", "tmpfs", "-o", "size=4k,nr_inodes=1", "full", folder],
      signal,
    );
}

async function makeRoom({ lab, signal }: FaultContext, host: string): Promise<void> {
  for (const folder of written) await runCommand([...lab.hostCommand(host), "umount", "-l", folder], signal);
}

function uplinksOf(lab: Lab, host: string): readonly string[] {
  const ends = lab.plan.cables.flatMap(({ a, b }) => [a, b].filter(({ node }) => node.name === host));
  if (ends.length === 0) throw new TypeError(`the lab has no cable for ${host}`);
  return ends.map(({ port }) => port);
}

const nothing = async (): Promise<void> => await Promise.resolve();
const written = ["/run/libvirt/qemu", "/var/lib/libvirt/qemu", "/var/log/libvirt/qemu"];
const daemonAwayMs = 3_000;
/** Longer than libvirt's shortest keepalive timeout, shorter than the TCP timeout. */
const linkAwayMs = 20_000;
const diskFullMs = 10_000;
