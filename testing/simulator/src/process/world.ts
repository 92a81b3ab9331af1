/** Connects all ports of a controller process to the simulated cluster. */
import { TrunklineError } from "@trunkline/model";
import type { HostName, Inventory, InventoryHost, SwitchAccess } from "@trunkline/model";
import { isSamePortVlans } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import type { VirtualSwitch, World, MacEntry, SwitchBridge } from "@trunkline/ports";
import type { SeededRandom } from "../clock/seeded-random.ts";
import { pace } from "../limits.ts";
import type { Host } from "../host/host.ts";
import type { HostPackages } from "../host/packages.ts";
import type { PowerSupply } from "../host/power-supply.ts";
import type { LayerTwo, Device } from "../network/layer-two.ts";
import { SimulatedHypervisor } from "./hypervisor.ts";
import { simulatedPower } from "./power.ts";
import { simulatedProbe } from "./probe.ts";
import type { ProbeView } from "./probe.ts";
import { ControlLine } from "./process.ts";
import type { ProcessLife } from "./process.ts";
import { simulatedSoftware } from "./software.ts";
import { openTransfer } from "./transfer.ts";
import { refusesSnapshots } from "./description-operations.ts";
import { receiveImage } from "./disk-operations.ts";
import { HostLine } from "./host-ports/host-line.ts";
import { simulatedHostPorts } from "./host-ports/host-ports.ts";
import { receiveDefinition, undefineVm } from "./vm-operations.ts";

/** The `VirtualSwitch` port: reads the current ports and MAC tables of a device. */
function simulatedSwitch(
  life: ProcessLife,
  name: string,
  access: SwitchAccess,
  device: Device | undefined,
  network: LayerTwo,
): VirtualSwitch {
  const ask = async <T>(signal: AbortSignal, answer: (device: Device) => T): Promise<T> => {
    await life.clock.sleep(pace.questionMs, signal);
    if (device === undefined || device.isSilent) {
      await life.clock.sleep(pace.connectMs, signal);
      throw new TrunklineError("host.unreachable", `the switch ${name} does not answer`, { details: { host: name } });
    }
    return answer(device);
  };
  return {
    name,
    bridge: access.bridge,
    ovsdb: access.ovsdb,
    canReadMacTable: access.control !== undefined,
    readBridges: async (signal): Promise<readonly SwitchBridge[]> =>
      await ask(signal, ({ bridges }) =>
        bridges.map((bridge) => ({
          name: bridge.name,
          mtu: bridge.mtu,
          datapathType: "system",
          ports: [...bridge.ports],
        })),
      ),
    macTable: async (signal): Promise<readonly MacEntry[]> => {
      if (access.control === undefined)
        throw new TrunklineError(
          "host.unreachable",
          `the inventory contains no method to read the MAC table of ${name}`,
        );
      return await ask(signal, ({ macs }) => [...macs.values()]);
    },
    counters: async (signal) =>
      await ask(signal, () =>
        network.carriedBytes(name).map(({ port, received, sent }) => ({
          port,
          receivedBytes: received,
          receivedFrames: Math.ceil(received / frameBytes),
          sentBytes: sent,
          sentFrames: Math.ceil(sent / frameBytes),
        })),
      ),
    setPortVlans: async (port, before, after, signal) => {
      await ask(signal, ({ bridges }) => {
        const holder = bridges.find((bridge) => bridge.ports.some((candidate) => candidate.name === port));
        const found = holder?.ports.find((candidate) => candidate.name === port);
        if (holder === undefined || found === undefined || !isSamePortVlans(found.vlans, before))
          throw new TrunklineError("fabric.changed", `port ${port} of ${name} has changed since its last reading`);
        holder.ports = holder.ports.map((candidate) =>
          candidate.name === port ? { ...candidate, vlans: after } : candidate,
        );
      });
    },
    close: async () => undefined,
  };
}

/**
 * Size of a full Ethernet frame. Frame counters assume that all traffic consists of full frames, like migration
 * traffic.
 */
const frameBytes = 1_514;

export interface ClusterView {
  readonly inventory: Inventory;
  readonly network: LayerTwo;
  readonly fabric: Fabric | undefined;
  hostAt(uri: string): Host | undefined;
  hosts(): readonly Host[];
  probeView(point: string): ProbeView;
  supplyOf(host: string): PowerSupply;
  packagesOf(host: string): HostPackages;
}

interface KnownHost {
  readonly declared: InventoryHost;
  readonly host: Host | undefined;
  readonly hypervisor: SimulatedHypervisor;
  readonly device: VirtualSwitch | undefined;
}

export function simulatedWorld(life: ProcessLife, random: SeededRandom, cluster: ClusterView): World {
  let { inventory } = cluster;
  const knownHost = (declared: InventoryHost): KnownHost => {
    const host = cluster.hostAt(declared.uri);
    const { name, virtualSwitch } = declared;
    const device =
      virtualSwitch === undefined
        ? undefined
        : simulatedSwitch(life, name, virtualSwitch, host && cluster.network.devices.get(host.name), cluster.network);
    const line = new ControlLine(life, host, name);
    return { declared, host, hypervisor: new SimulatedHypervisor(name, declared.uri, line), device };
  };
  const known = new Map<HostName, KnownHost>(inventory.hosts.map((host) => [host.name, knownHost(host)]));
  const otherSwitches = inventory.switches.map((device) =>
    simulatedSwitch(life, device.name, device, cluster.network.devices.get(device.name), cluster.network),
  );
  const find = (name: HostName): KnownHost => {
    const found = known.get(name);
    if (found === undefined) throw unknownHost(name, [...known.keys()]);
    return found;
  };
  const end = (name: HostName): { readonly name: HostName; readonly host: Host | undefined } => ({
    name,
    host: find(name).host,
  });
  const detach = async (name: HostName): Promise<void> => {
    const former = known.get(name);
    known.delete(name);
    inventory = { ...inventory, hosts: inventory.hosts.filter((host) => host.name !== name) };
    await former?.hypervisor.close();
  };
  return {
    get inventory() {
      return inventory;
    },
    declared: new Set(inventory.hosts.map(({ name }) => name)),
    clock: life.clock,
    random,
    identify: async (declared, signal) => {
      const { hypervisor, host } = knownHost(declared);
      try {
        const { hostname, hostUuid } = await hypervisor.facts(signal);
        return { hostname, hostUuid, machineId: host?.name };
      } finally {
        await hypervisor.close();
      }
    },
    attach: async (host) => {
      await detach(host.name);
      inventory = { ...inventory, hosts: [...inventory.hosts, host] };
      known.set(host.name, knownHost(host));
    },
    detach,
    hypervisor: (name) => find(name).hypervisor,
    openTransfer: async (source, target, options, signal) => {
      const ends = { source: end(source), target: end(target), hostAt: (uri: string) => cluster.hostAt(uri) };
      return await openTransfer(life, ends, options, signal);
    },
    moveDefinition: async (source, target, { id, renames, beforeCommit }, signal) => {
      const [from, to] = [end(source), end(target)];
      const doing = "move the definition of the VM";
      const connection = await life.dial(from.host, source, doing, signal);
      const other = await life.dial(to.host, target, doing, signal);
      const limits = { deadlineMs: pace.questionDeadlineMs, thinkMs: pace.questionMs };
      const ask = { name: "move-definition", doing, vm: id, signal, ...limits } as const;
      try {
        await connection.call<undefined>({ ...ask, name: "begin" }, (answer) => {
          if (refusesSnapshots(connection.host, id, answer)) return;
          connection.host.leaving.set(id, connection);
          answer.done(undefined);
        });
        await beforeCommit?.();
        await other.call<undefined>(ask, (answer) =>
          receiveDefinition(connection.host, other.host, id, answer, renames),
        );
        await connection.call<undefined>(ask, (answer) => undefineVm(connection.host, id, answer));
      } finally {
        life.close(connection);
        life.close(other);
      }
    },
    timeImageCopy: async (source, path, signal) => {
      await find(source).hypervisor.roomFor(path, signal);
      // Each byte passes two connections, and a simulated file has no holes.
      const partBytes = 2 * 2 ** 20;
      return { partBytes, dataMs: (partBytes * 8_000) / pace.diskBps / 2, emptyMs: 0 };
    },
    copyImage: async (source, target, { path, targetPath }, signal) => {
      const doing = `copy ${path}`;
      const [from, to] = [end(source), end(target)];
      const connection = await life.dial(from.host, source, doing, signal);
      const other = await life.dial(to.host, target, doing, signal);
      try {
        const ask = {
          name: "copy-image",
          doing,
          vm: undefined,
          signal,
          deadlineMs: null,
          thinkMs: pace.questionMs,
        } as const;
        const isUnchanged = await other.call<() => boolean>(ask, (answer) =>
          receiveImage(connection.host, other.host, [path, targetPath], answer),
        );
        return {
          requireUnchanged: async (later) => {
            await find(source).hypervisor.roomFor(path, later);
            if (!isUnchanged()) throw new TrunklineError("host.failed", `${path} changed while it was copied`);
          },
        };
      } finally {
        life.close(connection);
        life.close(other);
      }
    },
    openHandover: () => "simulated switches do not support forwarding packets",
    clearHandover: async () => undefined,
    addQueues: async () => ({ ports: [], problems: [] }),
    removeQueues: async () => undefined,
    virtualSwitches: () => [...[...known.values()].flatMap(({ device }) => device ?? []), ...otherSwitches],
    probes: () => inventory.probes.map(({ name }) => simulatedProbe(life, name, cluster.probeView(name))),
    vantagePoints: () => [],
    power: (name) => {
      const { host } = find(name);
      if (host === undefined) return [];
      const supply = cluster.supplyOf(host.name);
      return (host.spec.power ?? []).map((path) => simulatedPower(life, name, supply, path));
    },
    ...simulatedHostPorts((name) => {
      const { declared, host } = find(name);
      // As in reality, SSH access to libvirt also allows commands.
      const hasShell = declared.shell !== undefined || declared.uri.startsWith("qemu+ssh://");
      return hasShell ? new HostLine(life, name, host, () => cluster.hosts()) : undefined;
    }),
    software: (name) => {
      const { host } = find(name);
      if (host === undefined) throw unknownHost(name, [...known.keys()]);
      return simulatedSoftware(life, name, cluster.supplyOf(host.name), cluster.packagesOf(host.name));
    },
    fabricDocument: async () => cluster.fabric,
    neighbours: async () => [],
    close: async () => {
      for (const { hypervisor } of known.values()) await hypervisor.close();
    },
  };
}

const unknownHost = (name: HostName, names: readonly HostName[]): TrunklineError =>
  new TrunklineError("host.unknown", `there is no host "${name}" in the inventory. Known hosts: ${names.join(", ")}`, {
    details: { host: name, known: names },
  });
