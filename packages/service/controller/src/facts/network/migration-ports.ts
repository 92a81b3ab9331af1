/**
 * Tests whether a firewall filters the TCP ports on which a host receives migrations. A QEMU that waits for a migration
 * takes any connection for its stream and then ends, so the test must avoid the ports of other migrations.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known, MigrationNetworkFacts } from "@trunkline/migration";
import type { HostName, MoveRequest } from "@trunkline/model";
import { defaultMigrationPorts, noShell } from "@trunkline/ports";
import type { PortRange, World } from "@trunkline/ports";

type PortResult = Pick<MigrationNetworkFacts, "arePortsAssumed" | "listenAddress" | "closedPorts" | "ports"> & {
  readonly isPortOpen: Known<boolean>;
};

export type OtherMigration = Pick<MoveRequest, "target" | "plan">;

export type PortTest = (address: string, timeout: "brief" | "long") => Promise<PortResult>;

/** One port for the memory, and one for the disks. */
const portsPerMigration = 2;

/**
 * libvirt uses the lowest free port of its range, so the last one is tested. Some firewalls open only a part of the
 * range. In that case, the first port that no other migration takes decides. A host without a shell is assumed to use
 * libvirt's default range.
 */
export async function migrationPortTest(
  world: World,
  [from, to]: readonly [HostName, HostName],
  alongside: readonly OtherMigration[],
  signal: AbortSignal,
): Promise<PortTest> {
  const range: Known<PortRange> =
    (await world.system(to)?.migrationPorts(signal)) ?? known({ ...defaultMigrationPorts, isAssumed: true });
  const packets = world.packets(from);
  const test = async (address: string, timeout: "brief" | "long"): Promise<PortResult> => {
    if (packets === undefined) return { isPortOpen: unknown(noShell) };
    if (!range.known) return { isPortOpen: range };
    const { first, last } = range.value;
    const firstFree = first + portsPerMigration * alongside.filter(({ target }) => target === to).length;
    if (firstFree > last) return { isPortOpen: unknown(`other migrations may use all migration ports of ${to}`) };
    const isOpen = await packets.isPortOpen(address, last, timeout, signal);
    if (!isOpen.known || isOpen.value || firstFree === last) return { isPortOpen: isOpen };
    return { isPortOpen: await packets.isPortOpen(address, firstFree, "brief", signal) };
  };
  const assumption = range.known && range.value.isAssumed === true ? { arePortsAssumed: true } : {};
  const listenAddress = range.known ? range.value.listenAddress : undefined;
  const ports = range.known ? ownPorts(range.value) : {};
  return async (address, timeout) => {
    const result = { listenAddress, ...ports, ...(await test(address, timeout)), ...assumption };
    const { isPortOpen } = result;
    if (!range.known || !isPortOpen.known || isPortOpen.value) return result;
    const { first, last } = range.value;
    // A brief test only chooses between networks, so its result needs no fix.
    const tools = timeout === "long" ? await world.network(to)?.tools(signal) : undefined;
    return { ...result, closedPorts: { first, last, tools } };
  };
}

const ownPorts = ({ first, last }: PortRange): Pick<PortResult, "ports"> =>
  first === defaultMigrationPorts.first && last === defaultMigrationPorts.last ? {} : { ports: { first, last } };
