/** Discovers the login user, the networks, the shared storage and the management controller of a host. */
import { TrunklineError, commandLine, messageOf } from "@trunkline/model";
import type { Found, ManagementController, SwitchPorts } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { SystemProfile } from "@trunkline/ports";
import { lastLine, linesIn } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { asRoot, isRootRefused } from "../../shell/privileges.ts";
import { sharedMountsIn } from "../files/mounts.ts";
import { readHostNetwork } from "../network/host-network.ts";

export async function readSystemProfile(shell: HostShell, signal: AbortSignal): Promise<SystemProfile> {
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  const output = async (command: readonly string[], usesSudo = false): Promise<string> => {
    const result = await shell.run(usesSudo ? asRoot(["--", ...command]) : command, options);
    if (result.status !== 0) throw new TrunklineError("host.failed", problemOf(command, usesSudo, result));
    return result.stdout;
  };
  const user = await found("id", async () => (await output(["id", "-un"])).trim());
  const programs: RootPrograms = {
    has: async (name) =>
      (await shell.run(["sh", "-c", 'PATH=$PATH:/usr/sbin:/sbin command -v "$0"', name], options)).status === 0,
    output: async (...command) => await output(command, !(user.known && user.value === "root")),
  };
  const [network, openVSwitch, sharedStorage, power] = await Promise.all([
    found("ip, bridge", async () => await readHostNetwork(shell, signal)),
    found("ovs-vsctl", async () => await switchesOf(programs)),
    found("/proc/self/mounts", async () => sharedMountsIn(await output(["cat", "/proc/self/mounts"]))),
    found("ipmitool", async () => await controllerOf(programs)),
  ]);
  return { user, network, openVSwitch, sharedStorage, power };
}

/** Programs that need root. */
interface RootPrograms {
  readonly has: (name: string) => Promise<boolean>;
  readonly output: (...command: readonly string[]) => Promise<string>;
}

async function found<T>(how: string, question: () => Promise<T>): Promise<Found<T>> {
  try {
    return { known: true, value: await question(), how };
  } catch (error) {
    return { known: false, why: messageOf(error) };
  }
}

export function problemOf(command: readonly string[], usesSudo: boolean, { status, stderr }: ShellResult): string {
  const [program] = command;
  if (usesSudo && isRootRefused(stderr))
    return `${program} requires root, and this user cannot run it with sudo without a password. Test this with: sudo ${commandLine(command)}`;
  return lastLine(stderr) || `${program} failed with exit code ${status}`;
}

async function switchesOf({ has, output }: RootPrograms): Promise<readonly SwitchPorts[]> {
  if (!(await has("ovs-vsctl"))) return [];
  const ask = async (...words: readonly string[]): Promise<readonly string[]> =>
    linesIn(await output("ovs-vsctl", ...words));
  const bridges = await ask("list-br");
  return await Promise.all(bridges.map(async (bridge) => ({ bridge, ports: await ask("list-ports", bridge) })));
}

async function controllerOf({ has, output }: RootPrograms): Promise<ManagementController> {
  if (!(await has("ipmitool")))
    throw new TrunklineError(
      "host.failed",
      "ipmitool is not installed on the host, so the management controller cannot be read",
    );
  const address = /^IP Address\s*:\s*(\S+)/m.exec(await output("ipmitool", "lan", "print"))?.[1];
  if (address === undefined || address === "0.0.0.0")
    throw new TrunklineError("host.failed", "the host's management controller has no IP address");
  return { kind: "ipmi", address };
}
