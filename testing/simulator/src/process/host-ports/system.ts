import { known, unknown } from "@trunkline/migration";
import type { PeerLogin } from "@trunkline/migration";
import type { TcpSocket, VmStarter } from "@trunkline/model";
import { defaultMigrationPorts, unknownProfile, unknownResources } from "@trunkline/ports";
import type {
  HostDiagnostics,
  HostProcesses,
  HostResources,
  OperatingSystem,
  PathStatus,
  ResourceRequest,
  ServiceFacts,
} from "@trunkline/ports";
import type { Host } from "../../host/host.ts";
import { emulator } from "../host-answers.ts";
import { notSimulated } from "./host-line.ts";
import type { HostLine } from "./host-line.ts";

const libvirtGuests: VmStarter = {
  name: "libvirt-guests",
  fix: "Set ON_BOOT=ignore and ON_SHUTDOWN=shutdown in /etc/default/libvirt-guests",
};

export const simulatedSystem = (line: HostLine): OperatingSystem => ({
  responds: async (signal) => (await line.ask(signal, known)).known,
  uptimeS: async (signal) => await line.ask(signal, ({ uptimeMs }) => known(uptimeMs / 1_000)),
  bootId: async (signal) => await line.ask(signal, ({ bootId }) => known(bootId)),
  resources: async (request, signal) => {
    const host = await line.ask(signal, known);
    return host.known ? resourcesOf(host.value, request) : unknownResources(request, host.why);
  },
  utcOffset: async (signal) => await line.ask(signal, () => known("+0000")),
  qemuConfig: async (signal) => await line.lacks("qemu.conf", signal),
  disabledSelinuxBooleans: async (signal) => await line.ask(signal, () => known([])),
  vmStarters: async (signal) =>
    await line.ask(signal, ({ resumesGuests }) => known(resumesGuests ? [libvirtGuests] : [])),
  migrationPorts: async (signal) => await line.ask(signal, () => known(defaultMigrationPorts)),
  userfaultfd: async (signal) => await line.lacks("kernel settings", signal),
  gnuTls: async (_pid, signal) => await line.lacks("libraries", signal),
  armProcessor: async (signal) => await line.lacks("arm64 processor", signal),
  openLibvirt: async (uri, signal) =>
    await line.ask<PeerLogin>(signal, () => {
      const peer = line.hosts().find((host) => host.uri === uri && host.answers);
      return known(
        peer === undefined ? { kind: "refused", why: "no route to host" } : { kind: "opened", hostUuid: peer.uuid },
      );
    }),
  relayLack: async (signal) =>
    await line.ask(signal, ({ spec }) => known(spec.lacksRelay === true ? "python3 is missing" : null)),
  cockpitPort: async (signal) => await line.ask(signal, () => known(null)),
  profile: async (signal) => {
    const host = await line.ask(signal, known);
    return unknownProfile(host.known ? notSimulated("operating system to discover") : host.why);
  },
});

export const simulatedProcesses = (line: HostLine): HostProcesses => ({
  qemuPid: async (vm, signal) => await line.ask(signal, (host) => known(host.processOf(vm)?.pid)),
  vmStartTimes: async (signal) =>
    await line.ask(signal, ({ copies, shared }) => {
      const epochMs = line.wallClockMs - shared.timers.nowMs();
      const timestampOf = (ms: number): string => new Date(Math.floor((epochMs + ms) / 1_000) * 1_000).toISOString();
      return known(new Map([...copies.values()].map(({ vm, startedMs }) => [vm.name, timestampOf(startedMs)])));
    }),
  vmRevisions: async (signal) =>
    await line.ask(signal, ({ copies }) =>
      known(
        new Map(
          [...copies.values()].map(({ vm, startedMs, disks }) => [
            vm.name,
            [startedMs, ...[...disks.values()].map(({ ref }) => ref.path)].join(" "),
          ]),
        ),
      ),
    ),
  lastVmEnd: async (_vmName, signal) => await line.lacks("logs of QEMU", signal),
  services: async (signal) =>
    await line.ask(signal, (host) =>
      host.spec.hidesProcesses === true
        ? unknown("the scenario does not define the services of the host (serves: [] for none)")
        : known(servicesOf(host)),
    ),
});

export const simulatedDiagnostics = (line: HostLine): HostDiagnostics => ({
  hasAddress: async (address, signal) =>
    await line.ask(signal, ({ migrationAddress, spec: { migration } }) =>
      known(migrationAddress === address || (migration?.also ?? []).some((own) => own.address === address)),
    ),
  missingPrograms: async (signal) => await line.ask(signal, () => known({ names: [] })),
  clockSkewMs: async (signal) => await line.ask(signal, () => known(0)),
  pingAccess: async (signal) => await line.ask(signal, () => known({ kind: "allowed" } as const)),
  rootAccess: async (signal) => await line.ask(signal, () => known({ kind: "root" } as const)),
});

/** No program listens on a simulated host, and its only file outside the pools is the emulator. */
function resourcesOf(host: Host, { facts, paths, virtiofsds }: ResourceRequest): HostResources {
  const all = {
    availableMiB: known(Math.max(0, host.spec.memoryMiB - host.memoryHeldMiB)),
    fullFolders: known([]),
    listening: known({ addresses: [], ports: [], udpPorts: [] }),
    vsockIds: known([]),
  };
  const statusOf = (path: string): PathStatus =>
    path === emulator ? { exists: true, bytes: undefined } : { exists: false };
  return {
    ...Object.fromEntries(facts.map((fact) => [fact, all[fact]])),
    paths: new Map(paths.map((path) => [path, known(statusOf(path))])),
    virtiofsds: virtiofsds.map(() => unknown(notSimulated("virtiofsd"))),
  };
}

function servicesOf({ bootId, spec: { processes = [], usedPorts = [] } }: Host): ServiceFacts {
  const sockets = [22, ...usedPorts].flatMap((port): readonly TcpSocket[] => [
    { state: "listening", address: null, port, peer: "0.0.0.0", peerPort: 0 },
    { state: "connected", address: "192.0.2.1", port, peer: "192.0.2.9", peerPort: 40_000 },
  ]);
  return {
    processes: ["init", "kthreadd", "libvirtd", ...processes].map((name) => ({ name })),
    sockets: known({ sockets, programs: new Map(), clientPorts: [32_768, 60_999], sshPort: undefined }),
    nfsExports: known(processes.includes("nfsd") ? ["/srv"] : []),
    glusterVolumes: known([]),
    targets: [],
    isForwarding: false,
    addresses: known([]),
    bootId,
    networkNamespace: undefined,
  };
}
