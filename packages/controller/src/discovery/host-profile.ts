import { TrunklineError, messageOf } from "@trunkline/model";
import type {
  Found,
  HostName,
  HostNeighbour,
  HostProfile,
  ManagementController,
  NetworkDevice,
  SharedMount,
  SwitchPorts,
} from "@trunkline/model";
import type { HostShell, World } from "@trunkline/ports";
import { noShell, sharedLimits } from "@trunkline/ports";
import { readHostNetwork } from "./host-network.ts";
import { linesIn, mountsIn, problemOf } from "./host-answers.ts";
import { cablesBelow } from "./link-stack.ts";

/** LLDP timeout. Long enough only for neighbours that lldpd has stored, because switches send LLDP every 30 s. */
const listenMs = 1_000;

export async function readHostProfile(world: World, host: HostName, signal: AbortSignal): Promise<HostProfile> {
  const shell = world.shell(host);
  const by = async <T>(how: string, ask: (shell: HostShell) => Promise<T>): Promise<Found<T>> =>
    shell === undefined ? { known: false, why: noShell } : await found(how, async () => await ask(shell));
  const user = await by("id", async (on) => (await answerOf(on, ["id", "-un"], signal)).trim());
  const isRoot = user.known && user.value === "root";
  const asRoot = (command: readonly string[]) => (isRoot ? command : ["sudo", "-n", "--", ...command]);
  const [network, openVSwitch, sharedStorage, power, guests] = await Promise.all([
    by("ip, bridge", async (on) => await readHostNetwork(on, signal)),
    by("ovs-vsctl", async (on) => await switchesOf(on, asRoot, signal)),
    by("/proc/self/mounts", async (on) => await mountsOf(on, signal)),
    by("ipmitool", async (on) => await controllerOf(on, asRoot, signal)),
    found("libvirt's domain capabilities", async () => {
      const support = await world.hypervisor(host).guestSupport?.(signal);
      if (support === undefined)
        throw new TrunklineError("host.failed", "the host's driver does not provide this data");
      return support;
    }),
  ]);
  const neighbours = await found("LLDP", async () => await neighboursOf(world, host, network, signal));
  const foundAt = world.clock.timestamp();
  return { name: host, foundAt, user, network, openVSwitch, neighbours, sharedStorage, guests, power };
}

async function found<T>(how: string, question: () => Promise<T>): Promise<Found<T>> {
  try {
    return { known: true, value: await question(), how };
  } catch (error) {
    return { known: false, why: messageOf(error) };
  }
}

async function answerOf(shell: HostShell, command: readonly string[], signal: AbortSignal): Promise<string> {
  const result = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
  if (result.status !== 0) throw new TrunklineError("host.failed", problemOf(command, result));
  return result.stdout;
}

type AsRoot = (command: readonly string[]) => readonly string[];

async function switchesOf(shell: HostShell, asRoot: AsRoot, signal: AbortSignal): Promise<readonly SwitchPorts[]> {
  if (!(await hasProgram(shell, "ovs-vsctl", signal))) return [];
  const ask = async (...words: readonly string[]): Promise<readonly string[]> =>
    linesIn(await answerOf(shell, asRoot(["ovs-vsctl", ...words]), signal));
  const bridges = await ask("list-br");
  return await Promise.all(bridges.map(async (bridge) => ({ bridge, ports: await ask("list-ports", bridge) })));
}

async function mountsOf(shell: HostShell, signal: AbortSignal): Promise<readonly SharedMount[]> {
  return mountsIn(await answerOf(shell, ["cat", "/proc/self/mounts"], signal));
}

async function controllerOf(shell: HostShell, asRoot: AsRoot, signal: AbortSignal): Promise<ManagementController> {
  if (!(await hasProgram(shell, "ipmitool", signal)))
    throw new TrunklineError(
      "host.failed",
      "ipmitool is not installed on the host, so the management controller cannot be read",
    );
  const text = await answerOf(shell, asRoot(["ipmitool", "lan", "print"]), signal);
  const address = /^IP Address\s*:\s*(\S+)/m.exec(text)?.[1];
  if (address === undefined || address === "0.0.0.0")
    throw new TrunklineError("host.failed", "the host's management controller has no IP address");
  return { kind: "ipmi", address };
}

const hasProgram = async (shell: HostShell, name: string, signal: AbortSignal): Promise<boolean> =>
  (
    await shell.run(["sh", "-c", 'PATH=$PATH:/usr/sbin:/sbin command -v "$0"', name], {
      timeoutMs: sharedLimits.shellMs,
      signal,
    })
  ).status === 0;

async function neighboursOf(
  world: World,
  host: HostName,
  network: HostProfile["network"],
  signal: AbortSignal,
): Promise<readonly HostNeighbour[]> {
  const { devices, bridges } = network.known ? network.value : { devices: [], bridges: [] };
  const links = devices.map((device) => ({ ...device, isVlanAware: false }));
  const isCable = ({ name, kind, addresses }: NetworkDevice): boolean =>
    addresses.length > 0 && kind !== "bridge" && name !== "lo";
  const uplinks = [...bridges.flatMap((bridge) => bridge.uplinks), ...devices.filter(isCable).map(({ name }) => name)];
  const received = await world.neighbours(host, cablesBelow(uplinks, links), listenMs, signal);
  if (received.length === 0)
    throw new TrunklineError(
      "host.failed",
      "no switch sent LLDP or CDP. Install lldpd on the host to store received messages",
    );
  return received.flatMap((seen) =>
    seen.kind === "neighbor"
      ? [{ port: seen.where.port, device: seen.names[0] ?? seen.mac ?? "", devicePort: seen.ports[0] ?? "" }]
      : [],
  );
}
