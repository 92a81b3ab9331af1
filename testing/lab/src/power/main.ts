/**
 * Starts a host's management controller: `main.ts LAB ROOT HOST`, in the controller's network namespace. The host keeps
 * its power state when this process ends.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import { hostOf } from "../guest/guests.ts";
import { POLL_INTERVAL_MS, KILL_TIMEOUT_MS, SHUT_DOWN_TIMEOUT_MS } from "../limits.ts";
import { openPlan } from "../plan.ts";
import { known } from "../topology/lookup.ts";
import { filesOf, writeAtomically, takeOrder, takeReboot, faultOf, powerOf } from "./controller-files.ts";
import type { HostOrder } from "./controller-files.ts";
import { serveRedfish } from "./redfish/server.ts";
import type { HostPlan, NodePlan } from "../topology/lab-plan.ts";
import { LabError } from "../lab-error.ts";
import { identify, signalProcess } from "../process/identity.ts";
import { waitFor } from "../process/wait.ts";
import { ensureDistribution } from "../world/distributions.ts";
import { chosenEmulator } from "../world/emulator.ts";
import { ensureKeeper, ensureLibvirtd, keeperPid } from "../world/hypervisor.ts";
import { setLink } from "../world/links.ts";
import { ensurePool } from "../world/local-disks.ts";
import { namespacePids } from "../world/namespaces.ts";
import { ensurePorts, ensureSwitch } from "../world/open-vswitch.ts";
import { wrapEmulator } from "../world/system-programs.ts";

/** The firmware of a management controller: executes power orders and reports the power state. */
class Firmware {
  readonly #context: LabContext;
  readonly #host: HostPlan;
  readonly #controller: NodePlan;
  #work: Promise<void> = Promise.resolve();
  #written: "on" | "off" | undefined;

  constructor(context: LabContext, host: HostPlan, controller: NodePlan) {
    this.#context = context;
    this.#host = host;
    this.#controller = controller;
    this.say();
  }

  /** The reported power state. Injected faults can make it wrong. */
  get said(): "on" | "off" {
    const fault = faultOf(this.#controller);
    if (fault === "says-off") return "off";
    return fault === "says-on" ? "on" : powerOf(this.#controller);
  }

  say(): void {
    const { said } = this;
    if (said === this.#written) return;
    writeAtomically(filesOf(this.#controller).said, said);
    this.#written = said;
  }

  order(order: HostOrder): void {
    this.#context.log(`${this.#host.node.name}: order ${order}`);
    this.#work = this.#work
      .then(async () => await this.#carryOut(order))
      .catch((error: unknown) => this.#context.log(`${this.#host.node.name}: ${order} failed: ${String(error)}`));
  }

  async #carryOut(order: HostOrder): Promise<void> {
    const [power, fault] = [powerOf(this.#controller), faultOf(this.#controller)];
    if (order === "on") {
      if (power === "on" || fault === "stays-off") return;
      this.#become("on");
      if (fault !== "never-boots") await startHost(this.#context, this.#host);
    } else if (power === "on") {
      await stopHost(this.#context, this.#host, order);
      this.#become("off");
    }
    this.#context.log(`${this.#host.node.name}: ${order} is done`);
  }

  #become(power: "on" | "off"): void {
    writeAtomically(filesOf(this.#controller).power, power);
    this.say();
  }
}

const [, , lab = "", root, name = ""] = process.argv;
const context: LabContext = {
  ...openPlan(lab, root),
  log: (line) => process.stdout.write(`${new Date().toISOString()} ${line}\n`),
  signal: undefined,
};
const host = hostOf(context.plan, name);
const controller = known(host.controller, name);
const files = filesOf(controller);

rmSync(files.order, { force: true });
const firmware = new Firmware(context, host, controller);
const service = await serveRedfish({ uuid: host.uuid, name, files, firmware });
writeAtomically(files.ready, String(process.pid));
for (;;) {
  const order = takeOrder(controller);
  if (order !== undefined) firmware.order(order);
  if (takeReboot(host.node)) for (const part of ["shut-down", "on"] as const) firmware.order(part);
  firmware.say();
  service.renewCertificate();
  await sleep(POLL_INTERVAL_MS);
}

/**
 * Powers hosts of the lab on and off. Without power, all processes in the host's namespace have ended, and its cables
 * have no carrier. Its disks remain. A host with its own operating system loses all other changes, and boots the release
 * that was installed last.
 */
async function stopHost(context: LabContext, host: HostPlan, how: "shut-down" | "cut"): Promise<void> {
  if (how === "shut-down") await endAll(context, host, "SIGTERM", SHUT_DOWN_TIMEOUT_MS);
  const isEmpty = await endAll(context, host, "SIGKILL", KILL_TIMEOUT_MS);
  if (!isEmpty) {
    throw new LabError("lab.left-over", `Processes of the host ${host.node.name} do not end`, {
      hint: `\`ip netns pids ${host.node.namespace}\` lists them.`,
    });
  }
  await cablesOf(context, host, "down");
  const ownSystem = host.system === undefined ? [] : ["keeper", "sshd"];
  for (const role of ["libvirtd", "ovs-vswitchd", "ovsdb-server", ...ownSystem])
    context.state.forgetProcess(host.node.name, role);
  // /run is empty after a boot. With old files, libvirt would look for the guests of the last boot.
  const ended = host.system === undefined ? ["run/libvirt", "run/libvirtd.pid"] : ["run", "keeper.pid"];
  for (const path of ended) rmSync(join(host.node.folder, path), { recursive: true, force: true });
}

async function startHost(context: LabContext, host: HostPlan): Promise<void> {
  await cablesOf(context, host, "up");
  if (host.bridge !== undefined) {
    await ensureSwitch(context, host.bridge, context.state.state.datapath ?? "netdev");
    await ensurePorts(context, host.bridge);
  }
  if (host.system !== undefined) {
    await ensureKeeper(context, host);
    await ensureDistribution(context, host);
    await wrapEmulator(context, host, chosenEmulator(context.plan, context.state.state.acceleration));
  }
  await ensureLibvirtd(context, host);
  await ensurePool(context, host);
}

/**
 * Ends all processes of the host. Returns false on timeout. Repeats, because a daemon may fork between the listing and
 * the signal.
 */
async function endAll(
  context: LabContext,
  host: HostPlan,
  signal: "SIGTERM" | "SIGKILL",
  timeoutMs: number,
): Promise<boolean> {
  const keeper = host.system === undefined ? keeperPid(context, host) : undefined;
  const signalled = new Set<number>();
  const isEmpty = await waitFor(
    async () => {
      const left = (await namespacePids(host.node.namespace)).filter((pid) => pid !== keeper);
      for (const identity of left.map(identify).filter((found) => found !== undefined)) {
        // Send SIGTERM only once: some programs skip their cleanup on a second SIGTERM.
        if (signal === "SIGKILL" || !signalled.has(identity.pid)) signalProcess(identity, signal);
        signalled.add(identity.pid);
      }
      return left.every((pid) => identify(pid) === undefined) ? true : undefined;
    },
    { timeoutMs },
  );
  return isEmpty === true;
}

async function cablesOf({ plan }: LabContext, { node }: HostPlan, state: "up" | "down"): Promise<void> {
  const ends = plan.cables.flatMap(({ a, b }) => [a, b]).filter((end) => end.node.name === node.name);
  for (const end of ends) await setLink(node.namespace, end.device, state);
}
