/** Reads the state and the settings of one host's operating system. Changes nothing. */
import { unknown } from "@trunkline/migration";
import type { HostSettings, Known, PeerLogin, MoveFacts, Virtiofsd } from "@trunkline/migration";
import type { HostProfile, Version, VmStarter } from "@trunkline/model";

export interface ResourceFacts {
  /** Includes the caches that Linux and ZFS can free at once, which libvirt does not report. */
  readonly availableMiB: Known<number>;
  /** Folders of libvirt that are full or read-only, so that libvirt could not store or start a VM. */
  readonly fullFolders: Known<readonly string[]>;
  readonly listening: MoveFacts["targetListening"];
  /** The vsock addresses of all QEMU processes. */
  readonly vsockIds: Known<readonly number[]>;
}

export interface ResourceRequest {
  readonly facts: readonly (keyof ResourceFacts)[];
  /** Absolute paths of files or folders. */
  readonly paths: readonly string[];
  /** Absolute paths of virtiofsd programs, which the host runs to learn their capabilities. */
  readonly virtiofsds: readonly string[];
}

export type PathStatus = { readonly exists: true; readonly bytes: number | undefined } | { readonly exists: false };

/** Contains the requested facts, an entry for each path, and an entry for each virtiofsd. */
export interface HostResources extends Partial<ResourceFacts> {
  readonly paths: ReadonlyMap<string, Known<PathStatus>>;
  readonly virtiofsds: readonly Known<Virtiofsd>[];
}

/** Settings of libvirt's qemu.conf. */
export interface QemuConfig {
  readonly sharedFolders: readonly string[];
  readonly runsAsRoot: boolean;
  /** `lockd` or `sanlock`. Absent: none. */
  readonly lockManager?: string | undefined;
  /** libvirt refuses migrations without QEMU's own TLS. */
  readonly forcesTls?: boolean;
  /** GnuTLS priority string for migrations. */
  readonly tlsPriority?: string | undefined;
}

export interface PortRange {
  readonly first: number;
  readonly last: number;
  /** True if the host's qemu.conf cannot be read, so that the range is libvirt's default. */
  readonly isAssumed?: boolean;
  /** `migration_address`, unless QEMU listens at all addresses. */
  readonly listenAddress?: string | undefined;
  /** `migration_host`: the name or address to which libvirt lets the source connect. */
  readonly host?: string | undefined;
}

/** libvirt's default (qemu.conf, migration_port_min and migration_port_max). */
export const defaultMigrationPorts: PortRange = { first: 49_152, last: 49_215 };

export type SystemProfile = Pick<HostProfile, "user" | "network" | "openVSwitch" | "sharedStorage" | "power">;

export interface OperatingSystem {
  /** True proves that the host is alive. False proves nothing. Never rejects. */
  responds(signal: AbortSignal): Promise<boolean>;
  uptimeS(signal: AbortSignal): Promise<Known<number>>;
  /** Returns an ID that changes with each boot. */
  bootId(signal: AbortSignal): Promise<Known<string>>;
  /** Reads what a VM needs on a host in one round trip, because sshd limits parallel sessions. Never rejects. */
  resources(request: ResourceRequest, signal: AbortSignal): Promise<HostResources>;
  /** Returns the current offset of the local time, such as "+0900". */
  utcOffset(signal: AbortSignal): Promise<Known<string>>;
  qemuConfig(signal: AbortSignal): Promise<Known<QemuConfig>>;
  /** Lists the SELinux booleans `virt_use_…` that are off. Empty if SELinux does not confine QEMU. */
  disabledSelinuxBooleans(signal: AbortSignal): Promise<Known<readonly string[]>>;
  /** Lists what would start or resume VMs at the host's next boot, apart from their autostart flag. */
  vmStarters(signal: AbortSignal): Promise<Known<readonly VmStarter[]>>;
  /** Returns the TCP ports on which QEMU accepts migrations. */
  migrationPorts(signal: AbortSignal): Promise<Known<PortRange>>;
  /** Returns whether QEMU may use userfaultfd(2), which post-copy needs. */
  userfaultfd(signal: AbortSignal): Promise<NonNullable<HostSettings["userfaultfd"]>>;
  /** Returns the GnuTLS version of the process `pid`, or the installed version if `pid` is undefined. */
  gnuTls(pid: number | undefined, signal: AbortSignal): Promise<Known<Version>>;
  /** Returns a text that is equal for arm64 hosts with the same processor model, revision and features. */
  armProcessor(signal: AbortSignal): Promise<Known<string>>;
  /** Opens the libvirt of another host as root, as this host's daemon would. Unknown without root or virsh. */
  openLibvirt(uri: string, signal: AbortSignal): Promise<Known<PeerLogin>>;
  /** Returns why the host cannot run an end of the relay. null: it can. */
  relayLack(signal: AbortSignal): Promise<Known<string | null>>;
  /** Returns the TCP port of Cockpit; null if the host does not run Cockpit with its pages for VMs. */
  cockpitPort(signal: AbortSignal): Promise<Known<number | null>>;
  /** Discovers a new host. Never rejects. */
  profile(signal: AbortSignal): Promise<SystemProfile>;
}

/** The resources of a host that could not be asked. */
export function unknownResources({ facts, paths, virtiofsds }: ResourceRequest, why: string): HostResources {
  const answer = unknown(why);
  return {
    ...Object.fromEntries(facts.map((fact) => [fact, answer])),
    paths: new Map(paths.map((path) => [path, answer])),
    virtiofsds: virtiofsds.map(() => answer),
  };
}

/** The profile of a host that could not be asked. */
export function unknownProfile(why: string): SystemProfile {
  const answer = { known: false, why } as const;
  return { user: answer, network: answer, openVSwitch: answer, sharedStorage: answer, power: answer };
}
