import { readProcessors } from "@trunkline/controller";
import { unknown } from "@trunkline/migration";
import { commandLine, countText, isOlder, messageOf, versionText } from "@trunkline/model";
import type { HostFacts, HostName, InventoryHost } from "@trunkline/model";
import type { HostDiagnostics, Hypervisor, World } from "@trunkline/ports";
import { limits } from "../limits.ts";
import { askAll, lateText } from "./finding.ts";
import type { Finding, Question } from "./finding.ts";
import { duration } from "../output/units.ts";

/** The part of the world that the checks of a host read. */
type Hosts = Pick<World, "diagnostics"> & {
  readonly hypervisor: (host: HostName) => Pick<Hypervisor, "facts">;
};

/** If libvirt does not answer in time but the host runs commands, the host is probably busy, and gets more time. */
export async function examineHost(
  world: Hosts,
  host: InventoryHost,
  observed: HostFacts[],
  deadlineMs: number,
): Promise<readonly Finding[]> {
  const findings = await askAll(hostQuestions(world, host, observed), deadlineMs);
  const isLate = findings.some(({ name, message }) => name === host.name && message === lateText(deadlineMs));
  const runsCommands = findings.some(({ name, state }) => name === `${host.name} clock` && state !== "unknown");
  if (!isLate || !runsCommands) return findings;
  return await askAll(hostQuestions(world, host, observed), limits.doctorBusyHostMs);
}

function hostQuestions(world: Hosts, host: InventoryHost, observed: HostFacts[]): readonly Question[] {
  return [
    { area: "hosts", name: host.name, ask: async (signal) => [await libvirtFinding(world, host, observed, signal)] },
    {
      area: "hosts",
      name: `${host.name} migration`,
      ask: async (signal) => [await migrationFinding(host, world.diagnostics(host.name), signal)],
    },
    {
      area: "hosts",
      name: `${host.name} ping`,
      ask: async (signal) => await pingFindings(host.name, world.diagnostics(host.name), signal),
    },
    {
      area: "hosts",
      name: `${host.name} clock`,
      ask: async (signal) => [await clockFinding(host, world.diagnostics(host.name), signal)],
    },
    {
      area: "hosts",
      name: `${host.name} sudo`,
      ask: async (signal) => await sudoFindings(host, world.diagnostics(host.name), signal),
    },
  ];
}

/**
 * Reports different QEMU versions, because a guest that was started on a newer QEMU may not migrate to an older one.
 */
export function compareVersions(observed: readonly HostFacts[]): readonly Finding[] {
  const [first, ...others] = observed.toSorted((a, b) =>
    isOlder(a.hypervisorVersion, b.hypervisorVersion) ? -1 : Number(isOlder(b.hypervisorVersion, a.hypervisorVersion)),
  );
  const last = others.at(-1);
  if (first === undefined || last === undefined) return [];
  const about = { area: "hosts", name: "versions", isNeeded: false } as const;
  const [oldest, newest] = [versionText(first.hypervisorVersion), versionText(last.hypervisorVersion)];
  if (oldest === newest) return [{ ...about, state: "ok", message: `QEMU ${oldest} on all ${observed.length} hosts` }];
  return [
    {
      ...about,
      state: "degraded",
      message: `QEMU ${oldest} on ${first.host}, ${newest} on ${last.host}`,
      consequence: "VMs can migrate to the newer QEMU, but back only if the older QEMU supports their machine type",
      fix: `upgrade ${first.host} to QEMU ${newest}`,
    },
  ];
}

/** Has no finding if fewer than two hosts report a processor. */
export function processorQuestions(
  world: Pick<World, "inventory" | "hypervisor">,
  observed: readonly Pick<HostFacts, "host">[],
): readonly Question[] {
  const about = { area: "hosts", name: "processors", isNeeded: false } as const;
  const ask = async (signal: AbortSignal): Promise<readonly Finding[]> => {
    const { groups, read, unchecked } = await readProcessors(
      world,
      observed.map(({ host }) => host).toSorted(),
      signal,
    );
    if (read.length < 2) return [];
    const message = [
      ...groups.map(
        ({ processor, hosts }) =>
          `${processor} on ${groups.length === 1 ? countText(hosts.length, "host") : hosts.join(", ")}`,
      ),
      ...unchecked.map(({ name }) => `unknown on ${name}`),
    ].join("; ");
    if (groups.length === 1) return [{ ...about, state: unchecked.length === 0 ? "ok" : "unknown", message }];
    const consequence = "the features differ, so VMs with the CPU of their host cannot migrate to all other hosts";
    return [{ ...about, state: "degraded", message, consequence, fix: "find a common model: trunkline host baseline" }];
  };
  return observed.length < 2 ? [] : [{ ...about, ask }];
}

/**
 * libvirt refuses to migrate between hosts with the same UUID (`qemuMigrationCookieXMLParse` in
 * src/qemu/qemu_migration_cookie.c).
 */
export function compareUuids(observed: readonly HostFacts[]): readonly Finding[] {
  const byUuid = new Map<string, HostFacts[]>();
  for (const facts of observed) byUuid.set(facts.hostUuid, [...(byUuid.get(facts.hostUuid) ?? []), facts]);
  return [...byUuid].flatMap(([uuid, hosts]): readonly Finding[] => {
    if (hosts.length < 2) return [];
    const names = hosts.map(({ host }) => host).join(", ");
    const isOne = new Set(hosts.map(({ hostname }) => hostname.toLowerCase())).size === 1;
    return [
      {
        area: "hosts",
        name: "host UUIDs",
        isNeeded: false,
        state: "degraded",
        message: isOne ? `${names} are the same host` : `${names} have the same UUID: ${uuid}`,
        consequence: isOne
          ? "Trunkline uses only one of the names"
          : "libvirt refuses all migrations between these hosts",
        fix: isOne
          ? "keep one of the names: trunkline host remove NAME, or remove the others from the inventory"
          : 'set host_uuid_source = "machine-id" in /etc/libvirt/libvirtd.conf (or virtqemud.conf), then restart the daemon',
      },
    ];
  });
}

async function libvirtFinding(
  world: Hosts,
  { name, uri }: InventoryHost,
  observed: HostFacts[],
  signal: AbortSignal,
): Promise<Finding> {
  const about = { area: "hosts", name, isNeeded: true } as const;
  try {
    const facts = await world.hypervisor(name).facts(signal);
    signal.throwIfAborted();
    observed.push(facts);
    const versions = `libvirt ${versionText(facts.libvirtVersion)}, QEMU ${versionText(facts.hypervisorVersion)}`;
    return {
      ...about,
      state: "ok",
      message: `${versions}, ${countText(facts.vms.length, "VM")}`,
    };
  } catch (error) {
    const test = `test the connection with: ${commandLine`virsh -c ${uri} list`}`;
    return {
      ...about,
      state: "missing",
      message: messageOf(signal.aborted ? signal.reason : error),
      consequence: "no VM can be migrated to or from this host",
      fix: signal.aborted ? `if the host or this machine is busy, run doctor again; otherwise, ${test}` : test,
    };
  }
}

async function migrationFinding(
  host: InventoryHost,
  diagnostics: HostDiagnostics | undefined,
  signal: AbortSignal,
): Promise<Finding> {
  const about = { area: "hosts", name: `${host.name} migration`, isNeeded: false } as const;
  const address = host.migration?.address;
  if (address === undefined && diagnostics !== undefined)
    return { ...about, state: "ok", message: "each migration uses the fastest network that both hosts share" };
  if (address === undefined)
    return {
      ...about,
      state: "degraded",
      message: "no migration address in the inventory",
      consequence: "VM memory is sent unencrypted over the network of the host's name",
      fix: `add to ${host.name}: migration: { address: … } (trunkline help inventory)`,
    };
  const hasAddress = (await diagnostics?.hasAddress(address, signal)) ?? withoutShell;
  if (!hasAddress.known) return { ...about, state: "unknown", message: `${address}; not checked: ${hasAddress.why}` };
  if (hasAddress.value) return { ...about, state: "ok", message: address };
  return {
    ...about,
    state: "degraded",
    message: `the host does not have the address ${address}`,
    consequence: "migrations to this host fail, because QEMU cannot listen on the address",
    fix: `add ${address} to an interface of the host, or correct the inventory`,
  };
}

/** Reports only a ping that cannot run. The other findings report a shell that does not work. */
export async function pingFindings(
  host: string,
  diagnostics: Pick<HostDiagnostics, "pingAccess"> | undefined,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const access = await diagnostics?.pingAccess(signal);
  if (access?.known !== true || access.value.kind === "allowed") return [];
  const denial = access.value.kind === "denied" ? access.value.why : undefined;
  const isMissing = denial === undefined;
  return [
    {
      area: "hosts",
      name: `${host} ping`,
      isNeeded: false,
      state: "degraded",
      message: isMissing ? "ping is not installed" : `the login user may not use ping, nor sudo: ${denial}`,
      consequence:
        "the migration network is tested only by TCP, and this host cannot test whether VMs and hosts answer",
      fix: isMissing
        ? `on ${host}: install iputils-ping (Debian, Ubuntu) or iputils`
        : `on ${host}: sysctl -w net.ipv4.ping_group_range="0 2147483647", and add this setting to /etc/sysctl.d`,
    },
  ];
}

async function clockFinding(
  host: InventoryHost,
  diagnostics: HostDiagnostics | undefined,
  signal: AbortSignal,
): Promise<Finding> {
  const about = { area: "hosts", name: `${host.name} clock`, isNeeded: false } as const;
  const skew = (await diagnostics?.clockSkewMs(signal)) ?? withoutShell;
  if (!skew.known) return { ...about, state: "unknown", message: `not checked: ${skew.why}` };
  const skewMs = skew.value;
  const message = skewMs === 0 ? "same time as on this machine" : `${duration(skewMs)} difference to this machine`;
  if (skewMs <= limits.clockSkewMs) return { ...about, state: "ok", message };
  return {
    ...about,
    state: "degraded",
    message,
    consequence: "times in logs cannot be compared, and certificates may seem expired",
    fix: "run timedatectl set-ntp true on both machines",
  };
}

/** Has no finding for root, and none for hosts that do not answer, which other checks report. */
async function sudoFindings(
  host: InventoryHost,
  diagnostics: HostDiagnostics | undefined,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const access = await diagnostics?.rootAccess(signal);
  if (access?.known !== true || access.value.kind === "root") return [];
  const about = { area: "hosts", name: `${host.name} sudo`, isNeeded: false } as const;
  const { user } = access.value;
  if (access.value.kind === "granted") return [{ ...about, state: "ok", message: `${user} can run commands as root` }];
  return [
    {
      ...about,
      state: "degraded",
      message: `${user} cannot run commands as root: ${access.value.why}`,
      consequence: "host updates and leases do not work, and checks that need root are unknown",
      fix: `log in as root, or add to a file in /etc/sudoers.d of ${host.name}: ${user} ALL=(root) NOPASSWD: ALL`,
    },
  ];
}

const withoutShell = unknown("the inventory has no shell for this host");
