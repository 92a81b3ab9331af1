/** Runs the throw-away VM of a drill on libvirt hosts. */
import { once } from "node:events";
import { parseLibvirtUri } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { noShell, unlessAborted } from "@trunkline/ports";
import type { DrillGuests, DrillVm, Hypervisor } from "@trunkline/ports";
import type { ProgramHost } from "../host-programs/host-program.ts";
import { hostError } from "../libvirt/errors.ts";
import { lastLine } from "../shell/commands.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";
import { systemClock } from "../system/system-clock.ts";
import { guestProgram } from "./guest-program.ts";

const limits = {
  removeMs: 20_000,
  /** Interval at which the guest is asked until it repeats the question. Its firmware may swallow the first ones. */
  askMs: 1_000,
} as const;

export interface DrillHosts {
  readonly programHost: (host: HostName) => ProgramHost | undefined;
  readonly hypervisor: (host: HostName) => Hypervisor;
  readonly connected: (
    host: HostName,
    signal: AbortSignal,
    work: (open: Connection) => Promise<unknown>,
  ) => Promise<unknown>;
}

const folderOf = ({ name }: DrillVm): string => `/var/tmp/${name}`;
const placed = "trunkline-drill placed";

/**
 * Keeps the file until its input ends, which also happens when the controller is killed. libvirt gives the file to QEMU's
 * user, so it needs a folder of the login. Hosts may share /var/tmp. Has no single quotes or line breaks, for every login shell.
 */
const keeper = [
  'mkdir -m 755 "$1" 2>/dev/null || { [ -O "$1" ] && [ ! -L "$1" ]; } || { echo "cannot create $1" >&2; exit 1; }',
  'trap "" HUP INT TERM PIPE',
  'read -r code && echo "$code" | base64 -d >"$1/guest" && chmod 644 "$1/guest" && echo "$4" && timeout 6h cat >/dev/null',
  'rm -rf "$1"',
  'timeout 60 virsh -c "$2" destroy "$3" >/dev/null 2>&1',
].join("; ");

const definitionOf = (vm: DrillVm): string => `<domain type="${vm.accelerator}">
  <name>${vm.name}</name>
  <uuid>${vm.id}</uuid>
  <title>Throw-away VM of trunkline drill</title>
  <memory unit="MiB">${vm.memoryMiB}</memory>
  <vcpu>1</vcpu>
  <os><type arch="x86_64" machine="${vm.machine}">hvm</type><kernel>${folderOf(vm)}/guest</kernel></os>
  <on_reboot>destroy</on_reboot>
  <devices><controller type="usb" model="none"/><memballoon model="none"/><serial type="pty"/></devices>
</domain>`;

export function drillGuests({ programHost, hypervisor, connected }: DrillHosts): DrillGuests {
  let questions = 0;
  return {
    place: async (host, vm, signal) => {
      const shell = programHost(host);
      if (shell === undefined)
        throw new TrunklineError("host.failed", `${host} cannot get the drill's guest: ${noShell}`);
      return await place(shell, hypervisor(host).uri, vm, signal);
    },
    start: async (host, vm, signal) => {
      const create = async (open: Connection) =>
        await open.call("domainCreateXml", { xml: definitionOf(vm), flags: 0 }, { signal });
      await connected(host, signal, create).catch((error: unknown) => {
        throw hostError(host, "start the drill's VM", error);
      });
    },
    // Another letter each time, so that a late answer to an earlier question proves nothing.
    isIntact: async (host, vm, signal) =>
      await ask(hypervisor(host), vm, String.fromCodePoint(0x61 + ((questions += 1) % 26)), signal),
  };
}

async function place(
  { name, prefix }: ProgramHost,
  uri: string,
  vm: DrillVm,
  signal: AbortSignal,
): Promise<() => Promise<void>> {
  const { path, socket } = parseLibvirtUri(uri);
  const local = `qemu://${path}${socket === undefined ? "" : `?socket=${encodeURIComponent(socket)}`}`;
  const command = ["sh", "-c", keeper, "sh", folderOf(vm), local, vm.id, placed];
  // Without its own process group, Ctrl-C would end the VM before its migration is cancelled.
  const child = spawnWith(prefix, command, { stdio: "pipe", detached: true });
  let stderr = "";
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr = lastLine(stderr + text)));
  const ended = once(child, "close").catch(() => undefined);
  const remove = async (): Promise<void> => {
    child.stdin?.end();
    await unlessAborted(ended, systemClock.deadline(limits.removeMs)).catch(() => child.kill("SIGKILL"));
  };
  const isPlaced = Promise.withResolvers<boolean>();
  linesOf(child.stdout).on("line", (line) => line === placed && isPlaced.resolve(true));
  child.stdin?.on("error", () => undefined).write(`${Buffer.from(guestProgram(vm)).toString("base64")}\n`);
  if ((await unlessAborted(Promise.race([isPlaced.promise, ended]), signal).catch(() => false)) === true) return remove;
  await remove();
  throw new TrunklineError("host.failed", `${name} did not store the drill's guest: ${stderr || "no answer"}`);
}

async function ask(hypervisor: Hypervisor, { id }: DrillVm, question: string, signal: AbortSignal): Promise<boolean> {
  const failure = (why: string) =>
    new TrunklineError("host.failed", `the drill's guest on ${hypervisor.host} does not answer: ${why}`);
  const line = await hypervisor.openConsole(id, "serial", signal);
  if (line === undefined) throw failure("it has no console");
  const answer = Promise.withResolvers<boolean>();
  let heard = "";
  line.listen(
    (bytes) => {
      heard += Buffer.from(bytes).toString("latin1");
      if (heard.includes(`${question}Y`) || heard.includes(`${question}N`))
        answer.resolve(!heard.includes(`${question}N`));
    },
    (why) => answer.reject(failure(why)),
  );
  const send = (): void => void (heard.includes(question) || line.send(Buffer.from(question)).catch(() => undefined));
  const timer = setInterval(send, limits.askMs);
  send();
  try {
    return await unlessAborted(answer.promise, signal);
  } catch (error) {
    throw error instanceof Error && error.name === "TimeoutError" ? failure("the time is over") : error;
  } finally {
    clearInterval(timer);
    line.close();
  }
}
