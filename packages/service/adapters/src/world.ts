import { isDeepStrictEqual } from "node:util";
import { TrunklineError, messageOf, remembered, renamedNic } from "@trunkline/model";
import type { HostName, Inventory, InventoryHost, VmDescription } from "@trunkline/model";
import type { PowerControl, TransferOptions, World } from "@trunkline/ports";
import { deviceSetup } from "./device-setup.ts";
import { drillGuests } from "./drill/drill-guests.ts";
import { LibvirtHypervisor } from "./libvirt/hypervisor.ts";
import { libvirtOf } from "./libvirt/open-libvirt.ts";
import { copyImage, requireVersion, timeImageCopy } from "./libvirt/storage/copy-image.ts";
import { moveDefinition } from "./libvirt/move-definition.ts";
import type { DefinitionEnd } from "./libvirt/move-definition.ts";
import { openTransfer } from "./libvirt/transfer.ts";
import { vmLayouts } from "./libvirt/vm-figures.ts";
import { commandLineSwitch } from "./evpn-switch/command-line-switch.ts";
import { frrSwitch } from "./frr/frr-switch.ts";
import { shellPorts } from "./host/shell-ports.ts";
import type { ProgramHost } from "./host-programs/host-program.ts";
import { hostNeighbours } from "./lldpd/host-neighbours.ts";
import { managerConnector } from "./managers/connector.ts";
import { ManagerFile } from "./managers/manager-file.ts";
import { clearFrameHandover, openFrameHandover } from "./openvswitch/frame-handover.ts";
import { migrationQueues } from "./openvswitch/migration-queues.ts";
import type { QueuedHost } from "./openvswitch/migration-queues.ts";
import { OpenVSwitch } from "./openvswitch/virtual-switch.ts";
import { PowerAccounts } from "./power/accounts.ts";
import { powerControls } from "./power/power-controls.ts";
import type { HostAccess } from "./power/power-controls.ts";
import { echoProbe } from "./probe/echo-probe.ts";
import { vantagePointsOf } from "./probe/vantage-points.ts";
import { physicalSwitches } from "./physical-switch/physical-switches.ts";
import { ProgramSessions } from "./host-programs/program-sessions.ts";
import { Relay } from "./relay/relay.ts";
import type { HostShell } from "./shell/host-shell.ts";
import { shellSoftware } from "./software/shell-software.ts";
import { DeclaredShells } from "./ssh/declared-shells.ts";
import { SshConnections } from "./ssh/ssh-connections.ts";
import { sshShell } from "./ssh/ssh-shell.ts";
import { chooseHandover } from "./switch-over/choose-handover.ts";
import { SwitchOverGuard } from "./switch-over/switch-over-guard.ts";
import { TapHandover } from "./switch-over/tap-handover.ts";
import type { TapHost } from "./switch-over/tap-handover.ts";
import { commandShell } from "./system/command-shell.ts";
import { fabricFile } from "./system/fabric-file.ts";
import { localMachine } from "./system/local-machine.ts";
import { ownMachine } from "./system/own-machine.ts";
import { systemClock } from "./system/system-clock.ts";
import { machineIdOf } from "./system/machine-id.ts";
import { systemRandom } from "./system/system-random.ts";

export function realWorld(declared: Inventory, stateFolder?: string, { isCommand = false } = {}): World {
  const accounts = stateFolder === undefined ? undefined : new PowerAccounts(stateFolder);
  const physical = stateFolder === undefined ? undefined : physicalSwitches(stateFolder, systemClock, { isCommand });
  let inventory = declared;
  const readFabricFile = declared.fabric === undefined ? undefined : fabricFile(declared.fabric);
  const ssh = new SshConnections();
  const shells = new DeclaredShells();
  const layouts = vmLayouts();
  const hypervisors = new Map<HostName, LibvirtHypervisor>(
    inventory.hosts.map((host) => [host.name, new LibvirtHypervisor(host, ssh, layouts)]),
  );
  const hostSwitches = new Map(
    inventory.hosts.flatMap((host) =>
      host.virtualSwitch === undefined ? [] : [[host.name, new OpenVSwitch(host.name, host.virtualSwitch)] as const],
    ),
  );
  const otherSwitches = inventory.switches.map((device) => new OpenVSwitch(device.name, device));
  const switches = (): readonly OpenVSwitch[] => [...hostSwitches.values(), ...otherSwitches];
  const controls = new Map<HostName, readonly PowerControl[]>();
  const closeControls = async (name: HostName): Promise<void> => {
    const open = controls.get(name) ?? [];
    controls.delete(name);
    await Promise.all(open.map(async (control) => await control.close?.()));
  };
  const detach = async (name: HostName): Promise<void> => {
    const [hypervisor, device] = [hypervisors.get(name), hostSwitches.get(name)];
    const uri = hypervisor?.uri;
    inventory = { ...inventory, hosts: inventory.hosts.filter((host) => host.name !== name) };
    hypervisors.delete(name);
    hostSwitches.delete(name);
    await Promise.all([hypervisor?.close(), device?.close(), shells.close(name), closeControls(name)]);
    if (uri !== undefined) await ssh.close(uri);
  };
  let indexed: { readonly inventory: Inventory; readonly byName: ReadonlyMap<HostName, InventoryHost> } | undefined;
  const find = (name: HostName): InventoryHost => {
    if (indexed?.inventory !== inventory)
      indexed = { inventory, byName: new Map(inventory.hosts.map((host) => [host.name, host])) };
    const host = indexed.byName.get(name);
    if (host === undefined) throw unknownHost(name, inventory);
    return host;
  };
  const onHost = async <Result>(
    host: HostName,
    signal: AbortSignal,
    work: (end: DefinitionEnd) => Promise<Result>,
  ): Promise<Result> => {
    const connection = await libvirtOf(find(host), ssh)(signal);
    try {
      return await work({ host, connection });
    } finally {
      await connection.close();
    }
  };
  const betweenHosts = async <Result>(
    source: HostName,
    target: HostName,
    signal: AbortSignal,
    work: (from: DefinitionEnd, to: DefinitionEnd) => Promise<Result>,
  ): Promise<Result> =>
    await onHost(source, signal, async (from) => await onHost(target, signal, async (to) => await work(from, to)));
  // A shell must stay the same object, because the tools that need sudo are remembered for it.
  const sshShells = new WeakMap<object, HostShell>();
  const shellFor = (host: InventoryHost): HostShell | undefined => {
    if (host.shell !== undefined) return shells.of(host.name, host.shell);
    const connection = ssh.of(host);
    if (connection !== undefined && !sshShells.has(connection))
      sshShells.set(connection, sshShell(host.name, connection));
    return connection && sshShells.get(connection);
  };
  const shellOf = (name: HostName): HostShell | undefined => shellFor(find(name));
  const prefixOf = ({ name, shell, uri }: InventoryHost): readonly string[] | undefined =>
    shell === undefined ? ssh.of({ name, uri })?.prefix : shells.prefixOf(name, shell);
  const sessions = new ProgramSessions();
  const programHost = (name: HostName): ProgramHost | undefined => {
    const prefix = prefixOf(find(name));
    return prefix && { name, prefix, sessions };
  };
  const startRelay = (source: HostName, target: HostName, options: TransferOptions): Relay | undefined => {
    const [from, to] = [programHost(source), programHost(target)];
    if (from === undefined || to === undefined) return undefined;
    const relay = new Relay(from, to, options);
    if (relay.compresses) hypervisors.get(source)?.sendsThrough(options.vm, relay);
    return relay;
  };
  const startGuard = (source: HostName, vmName: string): SwitchOverGuard | undefined => {
    const host = programHost(source);
    return host && new SwitchOverGuard(host, vmName);
  };
  const startTaps = (source: HostName, target: HostName, vm: VmDescription): TapHandover | string => {
    const [from, to] = [source, target].map((name): TapHost | undefined => {
      const [host, hypervisor] = [programHost(name), hypervisors.get(name)];
      return host && hypervisor && { ...host, taps: async (signal) => await hypervisor.tapsOf(vm.id, signal) };
    });
    if (from === undefined || to === undefined) return `${from === undefined ? source : target} has no shell`;
    return new TapHandover(from, to, vm.name);
  };
  const hypervisorOf = (name: HostName): LibvirtHypervisor => {
    const hypervisor = hypervisors.get(name);
    if (hypervisor === undefined) throw unknownHost(name, inventory);
    return hypervisor;
  };
  const accessOf = (name: HostName): HostAccess => ({ shell: shellOf(name), openLibvirt: libvirtOf(find(name), ssh) });
  const hostEnd = (name: HostName): QueuedHost => ({ host: find(name), links: inventory.links, shell: shellOf(name) });
  return {
    get inventory() {
      return inventory;
    },
    declared: new Set(declared.hosts.map(({ name }) => name)),
    clock: systemClock,
    random: systemRandom,
    managers:
      stateFolder === undefined
        ? undefined
        : { connector: managerConnector(systemClock), registry: new ManagerFile(stateFolder) },
    setup: stateFolder === undefined ? undefined : deviceSetup(stateFolder, accessOf),
    ...ownMachine(),
    localMachine: localMachine(commandShell("the controller", [])),
    reach: async (name, signal) => {
      if (ssh.of(find(name)) !== undefined) await hypervisors.get(name)?.open(signal);
    },
    identify: async (host, signal) => {
      const hypervisor = new LibvirtHypervisor(host, ssh, layouts);
      try {
        await hypervisor.open(signal);
        const [{ hostname, hostUuid }, machineId] = await Promise.all([
          hypervisor.facts(signal),
          machineIdOf(shellFor(host), signal),
        ]);
        return { hostname, hostUuid, machineId };
      } finally {
        await hypervisor.close();
        if (inventory.hosts.every(({ name }) => name !== host.name)) await shells.close(host.name);
      }
    },
    attach: async (host) => {
      const known = inventory.hosts.find(({ name }) => name === host.name);
      if (known !== undefined && hasSameConnections(known, host)) {
        inventory = { ...inventory, hosts: inventory.hosts.map((each) => (each === known ? host : each)) };
        await closeControls(host.name);
        return;
      }
      await detach(host.name);
      inventory = { ...inventory, hosts: [...inventory.hosts, host] };
      hypervisors.set(host.name, new LibvirtHypervisor(host, ssh, layouts));
      if (host.virtualSwitch !== undefined) hostSwitches.set(host.name, new OpenVSwitch(host.name, host.virtualSwitch));
    },
    detach,
    hypervisor: hypervisorOf,
    drillGuests: drillGuests({
      programHost,
      hypervisor: hypervisorOf,
      connected: async (host, signal, work) =>
        await onHost(host, signal, async ({ connection }) => await work(connection)),
    }),
    openTransfer: async (source, target, options, signal) =>
      await openTransfer(find(source), find(target), options, signal, ssh, {
        relay: () => startRelay(source, target, options),
        guard: () => startGuard(source, options.vmName),
      }),
    guardLack: async (source, vmName, signal) =>
      await onHost(source, signal, async ({ connection }) => {
        const guard = startGuard(source, vmName);
        const lack = await guard?.connect(find(source).uri, connection, signal).then(() => undefined, messageOf);
        guard?.close();
        return guard === undefined ? `${source} has no shell` : lack;
      }),
    moveDefinition: async (source, target, vm, signal) => {
      await betweenHosts(source, target, signal, async (from, to) => await moveDefinition(from, to, vm, signal));
    },
    copyImage: async (source, target, order, signal) => {
      const version = await betweenHosts(
        source,
        target,
        signal,
        async (from, to) => await copyImage(from, to, order, signal),
      );
      return {
        requireUnchanged: async (later) =>
          await onHost(source, later, async (from) => await requireVersion(from, order.path, version, later)),
      };
    },
    timeImageCopy: async (source, path, signal) =>
      await onHost(source, signal, async (from) => await timeImageCopy(from, path, signal)),
    openHandover: (source, target, vm, move, renames) => {
      if (vm.nics.length === 0) return "the VM has no NIC";
      const flows = vm.nics.some((nic) => renamedNic(nic, renames) !== nic)
        ? "the VM gets another bridge or network"
        : openFrameHandover(find(source), find(target), vm, move);
      return chooseHandover(startTaps(source, target, vm), flows);
    },
    clearHandover: async (source, target, move) => {
      await clearFrameHandover([find(source), find(target)], move);
    },
    ...migrationQueues(hostEnd),
    virtualSwitches: switches,
    physicalSwitches: () => physical?.list() ?? [],
    evpnSwitches: () => [
      ...(inventory.evpn ?? []).map(({ name, shell, platform, vtySocket }) =>
        platform === undefined
          ? frrSwitch(name, shells.ofSwitch(name, shell), vtySocket)
          : commandLineSwitch(name, platform, shells.ofSwitch(name, shell)),
      ),
      ...(physical?.evpn() ?? []),
    ],
    probes: () => inventory.probes.map(echoProbe),
    vantagePoints: () => vantagePointsOf(inventory.hosts, prefixOf, shellFor),
    ...shellPorts(shellOf),
    software: (name) => shellSoftware(find(name), shellOf(name)),
    power: (name) => remembered(controls, name, () => powerControls(find(name), accounts, accessOf(name))),
    fabricDocument: async () => await readFabricFile?.(),
    neighbours: async (name, ports, listenMs, signal) => {
      const connection = ssh.of(find(name));
      await connection?.open(signal);
      return await hostNeighbours(name, prefixOf(find(name)), ports, listenMs, signal);
    },
    close: async () => {
      sessions.close();
      physical?.close();
      await Promise.all(
        [...hypervisors.values()].map(async (hypervisor) => {
          await hypervisor.close();
        }),
      );
      await Promise.all(
        switches().map(async (device) => {
          await device.close();
        }),
      );
      await Promise.all([ssh.closeAll(), shells.closeAll(), ...[...controls.keys()].map(closeControls)]);
    },
  };
}

/** Blanks for the fields of a host that no open connection depends on. */
const blankSettings = { power: [], migration: {}, names: {}, moveBudget: {}, peerUri: "", memoryMiB: 0, cpuThreads: 0 };

const hasSameConnections = (one: InventoryHost, other: InventoryHost): boolean =>
  isDeepStrictEqual({ ...one, ...blankSettings }, { ...other, ...blankSettings });

function unknownHost(name: HostName, inventory: Inventory): TrunklineError {
  const names = inventory.hosts.map((host) => host.name);
  return new TrunklineError(
    "host.unknown",
    `there is no host "${name}" in the inventory; its hosts are ${names.join(", ")}`,
    {
      details: { host: name, known: names },
    },
  );
}
