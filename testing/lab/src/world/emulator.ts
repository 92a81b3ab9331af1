/**
 * Selects KVM if a Linux guest boots with it, otherwise QEMU's emulation (TCG). Old versions of QEMU need a wrapper,
 * because they lose guest writes during migrations with TCG.
 */
import { chmodSync, copyFileSync, existsSync, linkSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import type { GuestImage } from "../guest-image/build.ts";
import { ACCELERATION_PROBE_TIMEOUT_MS, BUILD_TIMEOUT_MS, TOOL_TIMEOUT_MS } from "../limits.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { LabPlan } from "../topology/lab-plan.ts";
import { inBuildNamespace } from "./namespaces.ts";

const QEMU = "/usr/bin/qemu-system-x86_64";

/**
 * Path as seen by the hosts, which have a private /etc/libvirt. AppArmor's profile for libvirtd (Debian, Ubuntu) allows
 * programs in this folder, and libvirt runs only hooks with known names.
 */
const WRAPPER = "/etc/libvirt/hooks/trunkline-emulator";
const HOST_FILES = fileURLToPath(new URL("../../host/", import.meta.url));

export type Emulator = { readonly path: string; readonly domainType: "kvm" | "qemu" };

export function reaperPath(plan: LabPlan): string {
  return join(plan.folder, "host/reaper");
}

export async function buildReaper(context: LabContext): Promise<void> {
  const path = reaperPath(context.plan);
  if (existsSync(path)) return;
  mkdirSync(join(context.plan.folder, "host"), { recursive: true });
  const compile = ["gcc", "-O2", "-o", `${path}.new`, join(HOST_FILES, "reaper.c")];
  await run(inBuildNamespace(context.plan, compile), { signal: context.signal, timeoutMs: BUILD_TIMEOUT_MS });
  await run(["mv", `${path}.new`, path], { signal: context.signal });
}

export async function chooseEmulator(context: LabContext, image: GuestImage): Promise<Emulator> {
  const acceleration = context.state.state.acceleration ?? (await probeAcceleration(context, image));
  context.state.update({ acceleration });
  if (acceleration === "tcg") {
    const version = parseVersion(await run([QEMU, "--version"], { signal: context.signal }));
    if (losesGuestWrites(version)) installWrapper(context.plan);
  }
  return chosenEmulator(context.plan, acceleration);
}

export function chosenEmulator(plan: LabPlan, acceleration: "kvm" | "tcg" | undefined): Emulator {
  if (acceleration === "kvm") return { path: QEMU, domainType: "kvm" };
  return { path: wrapperFiles(plan).every((file) => existsSync(file)) ? WRAPPER : QEMU, domainType: "qemu" };
}

/**
 * True for QEMU versions that can lose guest writes during a migration. They do not reset the TCG TLB when they
 * synchronise the dirty bitmap. Fixed in 9.0.
 */
export const losesGuestWrites = ([major]: readonly [number, number, number]): boolean => major < 9;

export function parseVersion(text: string): readonly [number, number, number] {
  const match = /version (\d+)\.(\d+)\.(\d+)/.exec(text);
  return [Number(match?.[1] ?? 0), Number(match?.[2] ?? 0), Number(match?.[3] ?? 0)];
}

/**
 * Boots a test guest. /dev/kvm alone proves nothing: in some virtual machines it can be opened, but guests do not boot.
 */
async function probeAcceleration(context: LabContext, image: GuestImage): Promise<"kvm" | "tcg"> {
  if (!existsSync("/dev/kvm")) return "tcg";
  context.log("testing hardware acceleration with a guest");
  const seconds = String(ACCELERATION_PROBE_TIMEOUT_MS / 1000);
  const machine = "-accel kvm -machine q35 -m 128 -nodefaults -display none -no-reboot -serial stdio".split(" ");
  const boot = [
    "-kernel",
    image.kernel,
    "-initrd",
    image.initramfs,
    "-append",
    "console=ttyS0 quiet panic=-1 lab.probe",
  ];
  const guest = [QEMU, ...machine, ...boot];
  // `timeout` ends the guest even if this process is killed.
  const command = inBuildNamespace(context.plan, ["timeout", "-s", "KILL", seconds, ...guest]);
  const { stdout } = await runUnchecked(command, { signal: context.signal, timeoutMs: TOOL_TIMEOUT_MS });
  const acceleration = stdout.includes("LAB-PROBE-OK") ? "kvm" : "tcg";
  context.log(acceleration === "kvm" ? "guests use KVM" : "guests do not boot under KVM, so they are emulated");
  return acceleration;
}

/** Uses hard links, because the hosts share libvirt's capability cache, which contains the emulator's change time. */
function installWrapper(plan: LabPlan): void {
  const [first, ...others] = wrapperFiles(plan);
  if (first === undefined || [first, ...others].every((file) => existsSync(file))) return;
  for (const file of [first, ...others]) {
    mkdirSync(dirname(file), { recursive: true });
    rmSync(file, { force: true });
  }
  copyFileSync(join(HOST_FILES, "emulator.sh"), first);
  chmodSync(first, 0o755);
  for (const file of others) linkSync(first, file);
}

function wrapperFiles(plan: LabPlan): readonly string[] {
  return plan.hosts.map((host) => join(host.node.folder, "etc", relative("/etc/libvirt", WRAPPER)));
}
