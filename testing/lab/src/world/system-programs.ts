/**
 * Programs in /run/lab of each operating system: the reaper, the library that makes the shared folder look like NFS,
 * and the emulator wrapper. They allow ordinary VM definitions.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { BUILD_TIMEOUT_MS } from "../limits.ts";
import { run } from "../process/run.ts";
import type { HostPlan } from "../topology/lab-plan.ts";
import type { Emulator } from "./emulator.ts";
import { inBuildNamespace } from "./namespaces.ts";
import { inSystem, systemsOf } from "./system.ts";

const SOURCES = fileURLToPath(new URL("../../host/", import.meta.url));
const FOLDER = "/run/lab";
const LIBRARY = "shared-folder.so";
const EMULATOR = "/usr/bin/qemu-system-x86_64";
const REAL_EMULATOR = `${EMULATOR}.distrib`;

export const LIBVIRTD_PREFIX = [`LD_PRELOAD=${FOLDER}/${LIBRARY}`, `${FOLDER}/reaper`];

export async function buildSystemPrograms(context: LabContext): Promise<void> {
  const { plan, signal } = context;
  const folder = join(plan.folder, "host");
  if (systemsOf(plan).length === 0 || existsSync(join(folder, LIBRARY))) return;
  mkdirSync(folder, { recursive: true });
  const wrapper = readFileSync(join(SOURCES, "emulator.sh"), "utf8").replace(
    `exec ${EMULATOR}`,
    `exec ${REAL_EMULATOR}`,
  );
  writeFileSync(join(folder, "emulator"), wrapper, { mode: 0o755 });
  const compile = ["gcc", "-O2", "-shared", "-fPIC", "-o", join(folder, "new.so"), join(SOURCES, "shared-folder.c")];
  await run(inBuildNamespace(plan, compile), { signal, timeoutMs: BUILD_TIMEOUT_MS });
  await run(["mv", join(folder, "new.so"), join(folder, LIBRARY)], { signal });
}

/**
 * Mounts host/emulator.sh over the emulator of hosts with Linux bridges. All releases use it, because source and target
 * of a migration need the same memory size, and one of them may need the wrapper.
 *
 * Also hides /dev/kvm, because guests do not boot with it here, and the drill would use it. The mount is read-only, so
 * that libvirt sees no usable KVM.
 */
export async function wrapEmulator(context: LabContext, host: HostPlan, { domainType }: Emulator): Promise<void> {
  if (host.system === undefined || host.bridge !== undefined || domainType === "kvm") return;
  const mountWrapper = `[ -e ${REAL_EMULATOR} ] && exit
    touch ${REAL_EMULATOR}
    mount --bind ${EMULATOR} ${REAL_EMULATOR}
    mount --bind ${FOLDER}/emulator ${EMULATOR}
    [ ! -e /dev/kvm ] || mount --bind -o ro ${FOLDER}/emulator /dev/kvm`;
  await run([...inSystem(context, host.system), "sh", "-ec", mountWrapper], { signal: context.signal });
}
