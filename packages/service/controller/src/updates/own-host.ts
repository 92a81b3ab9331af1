/** The host on which the controller itself runs. It can be updated if the controller starts again with it. */
import { commandLine, messageOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  askMs: 20_000,
} as const;

/** Name of the systemd unit that the packages install. */
const service = "trunkline";

export const isOwnBoot = ({ ownMachine }: World, bootId: string): boolean => ownMachine?.bootId === bootId;

/** Hosts that do not answer cannot be the machine that asks them. */
export async function ownHostOf(
  world: World,
  hosts: readonly HostName[],
  signal: AbortSignal,
): Promise<HostName | undefined> {
  if (world.ownMachine === undefined) return undefined;
  const deadline = AbortSignal.any([signal, world.clock.deadline(limits.askMs)]);
  const boots = await Promise.all(
    hosts.map(
      async (host) =>
        await world
          .software(host)
          .bootId(deadline)
          .catch(() => undefined),
    ),
  );
  signal.throwIfAborted();
  return hosts.find((_, at) => boots[at] !== undefined && isOwnBoot(world, boots[at]));
}

/** @returns why the controller must not reboot its own host. null: its service starts with the host. */
export async function whyNotOwnHost({ localMachine }: World, signal: AbortSignal): Promise<string | null> {
  const what = "the controller runs on this host, and nothing would continue the update after the reboot";
  if (localMachine === undefined) return what;
  try {
    const isEnabled = await localMachine.isServiceEnabled(service, signal);
    return isEnabled ? null : `${what}; enable its service: ${commandLine`systemctl enable ${service}`}`;
  } catch (error) {
    signal.throwIfAborted();
    return `${what}: ${messageOf(error)}`;
  }
}
