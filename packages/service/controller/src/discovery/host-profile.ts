import { TrunklineError, messageOf } from "@trunkline/model";
import type { Found, HostName, HostNeighbour, HostProfile, NetworkDevice } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { noShell, unknownProfile } from "@trunkline/ports";
import { cablesBelow } from "./link-stack.ts";

/** LLDP timeout. Long enough only for neighbours that lldpd has stored, because switches send LLDP every 30 s. */
const listenMs = 1_000;

export async function readHostProfile(world: World, host: HostName, signal: AbortSignal): Promise<HostProfile> {
  const [{ user, network, openVSwitch, sharedStorage, power }, guests] = await Promise.all([
    world.system(host)?.profile(signal) ?? unknownProfile(noShell),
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
