import type { HostName } from "@trunkline/model";
import type { HostShell, ShellResult } from "@trunkline/ports";
import { leaseStateAfter } from "../host/host-lease.ts";
import type { Host } from "../host/host.ts";
import type { DiskImage } from "../host/storage.ts";
import { folderOf, poolKind, poolNameOf, poolsOf } from "../host/storage.ts";
import { pace } from "../limits.ts";
import { unreachable } from "./connection.ts";
import type { ProcessLife } from "./process.ts";
import { emulator } from "./host-answers.ts";

export function simulatedShell(
  life: ProcessLife,
  label: HostName,
  host: Host | undefined,
  hosts: () => readonly Host[],
): HostShell {
  return {
    run: async (command, { timeoutMs, signal }) => {
      const isReachable = host !== undefined && host.power === "on" && !host.isCutOff;
      await life.clock.sleep(isReachable ? pace.questionMs : Math.min(timeoutMs, pace.connectMs), signal);
      if (host === undefined || host.power !== "on" || host.isCutOff)
        throw unreachable(label, "run a command", "no route to host");
      return command[0] === "find"
        ? processFiles(host, Date.parse(life.clock.timestamp()))
        : resultOf(host, hosts(), command);
    },
  };
}

function resultOf(host: Host, hosts: readonly Host[], words: readonly string[]): ShellResult {
  const command = words[0] === "env" ? words.slice(2) : words;
  const last = command.at(-1) ?? "";
  switch (command[0]) {
    case "sh":
      if (command[3] === "trunkline")
        return printed(
          command
            .slice(4)
            .map((question) => answerTo(host, question))
            .join(""),
        );
      if (command[3] === "ip" && command.includes("link")) return printed(JSON.stringify(linksOf(host)));
      // The controller lists the process names to find services that other machines use, such as storage.
      if (last === "trunkline-lease") return printed(leasesOf(host, hosts));
      if (command[3]?.startsWith("trunkline-lease-") === true) return changeLease(host, hosts, command.slice(3));
      if (!last.includes("/proc/[0-9]*/comm")) return notFound(command);
      return host.spec.hidesProcesses === true
        ? failed("the scenario does not define the services of the host (serves: [] for none)")
        : printed(processList(host));
    case "sync":
      host.syncDefinitions();
      return succeeded;
    case "true":
      return succeeded;
    case "test":
      return last === emulator ? succeeded : failed("");
    case "cat":
      if (last.endsWith("/boot_id")) return printed(`${host.name}\n`);
      if (last === "/proc/uptime") return printed(`${(host.uptimeMs / 1000).toFixed(2)} 0.00\n`);
      return failed(`cat: ${last}: No such file or directory`);
    case "qemu-img":
      return host.shared.storage.find(host.spec, last) === undefined
        ? failed(`qemu-img: Could not open '${last}': No such file or directory`)
        : succeeded;
    case "sha256sum": {
      const image = host.shared.storage.find(host.spec, last);
      return image === undefined
        ? failed(`sha256sum: ${last}: No such file or directory`)
        : printed(`${image.holds}@${image.writtenMs}  ${last}\n`);
    }
    case "qemu-io": {
      const image = host.shared.storage.find(host.spec, last);
      if (image === undefined) return failed(`qemu-io: can't open device ${last}: No such file or directory`);
      return isOpen(hosts, image)
        ? failed(`qemu-io: can't open device ${last}: Failed to get "write" lock`)
        : succeeded;
    }
    case "stat": {
      const disk = fileSystemOf(host, poolNameOf(last));
      const image = host.shared.storage.find(host.spec, last);
      if (disk === undefined || (image === undefined && last.split("/").length > poolDepth))
        return failed(`stat: cannot statx '${last}': No such file or directory`);
      if (command.includes("-f")) {
        const { capacityBytes, availableBytes } = host.shared.storage.room(host.spec, poolNameOf(last));
        return printed(`1 ${capacityBytes} ${availableBytes}\n`);
      }
      const writtenS = Math.floor((image?.writtenMs ?? 0) / 1_000);
      return printed(`${disk.number}:${image?.inode ?? folderInode}:0:81b0:0:0:${writtenS}\n`);
    }
    case "grep":
      if (last !== "/proc/self/mountinfo") return failed("");
      return printed(
        poolsOf(host.spec)
          .flatMap((pool) => fileSystemOf(host, pool) ?? [])
          .flatMap(({ device, mount }) => (command.includes(device) ? [mount] : []))
          .join(""),
      );
    case "ping": {
      const other = hosts.find((candidate) => candidate.spec.migration?.address === last);
      const vlan = host.spec.migration?.vlan ?? 0;
      const isReached = other?.power === "on" && host.shared.network.reaches(host.name, other.name, vlan);
      return isReached ? succeeded : { ...failed(""), stdout: "3 packets transmitted, 0 received, 100% packet loss" };
    }
    default:
      return notFound(command);
  }
}

/** Process files of libvirt, with the start time of each VM's process in seconds since 1970. */
function processFiles({ copies, shared }: Host, now: number): ShellResult {
  const epochMs = now - shared.timers.nowMs();
  const lines = [...copies.values()].map(({ vm, startedMs }) => `${(epochMs + startedMs) / 1_000} ${vm.name}.pid\n`);
  return printed(lines.join(""));
}

/** Network devices as `ip -j -d link show` lists them. The virtual switch itself is read by OVSDB. */
function linksOf({ name: device, shared: { network } }: Host): readonly unknown[] {
  return (network.devices.get(device)?.bridges ?? []).flatMap(({ mtu, ports }) =>
    ports.map(({ name }) => {
      const cables = network.links.filter(({ a, b }) =>
        [a, b].some((end) => end.device === device && end.port === name),
      );
      const hasLink = cables.length === 0 || cables.some(({ isUp }) => isUp);
      const kind = name.startsWith("vnet") ? { linkinfo: { info_kind: "tun" } } : {};
      return { ifname: name, mtu, flags: hasLink ? ["UP"] : ["NO-CARRIER", "UP"], ...kind };
    }),
  );
}

/** Process 2 (kthreadd) shows that the list is complete. */
function processList({ spec: { processes = [], usedPorts = [] } }: Host): string {
  const names = ["init", "kthreadd", "libvirtd", ...processes];
  const lines = names.map((name, at) => `/proc/${at + 1}/comm:${name}`);
  const exports = processes.includes("nfsd") ? ["/srv *(rw)"] : [];
  const lists = ["== addresses", "ok", "== exports", ...exports, "ok", "== volumes", "ok"];
  const sockets = [22, ...usedPorts].flatMap((port) => {
    const hex = port.toString(16).padStart(4, "0");
    return [`00000000:${hex} 00000000:0000 0A`, `010200C0:${hex} 090200C0:9C40 01`];
  });
  return ["== processes", ...lines, ...lists, "== sockets", ...sockets, "ok", "== end", ""].join("\n");
}

/**
 * Answers one of several questions in a single command (controller/src/facts/host-questions.ts). No program listens
 * on a simulated host.
 */
function answerTo(host: Host, question: string): string {
  const answer = (text: string, status: number): string => `? ${question}\n${text}\n\n= ${status}\n`;
  if (question === "memory") return answer(memoryOf(host), 0);
  if (question === emulator) return answer("4096", 0);
  if (question.startsWith("/")) return answer(`stat: cannot statx '${question}': No such file or directory`, 1);
  return answer("", 0);
}

function changeLease(
  { lease }: Host,
  hosts: readonly Host[],
  [order, number, generation]: readonly string[],
): ShellResult {
  if (order === "trunkline-lease-reset") {
    const target = hosts[Number(number) - 1];
    const reset = target?.onResetRequest?.();
    if (reset !== undefined && lease?.isCutOff === false) target?.lease?.requestReset(Number(generation), reset);
  } else if (order === "trunkline-lease-take") lease?.take();
  else if (order === "trunkline-lease-release") lease?.release();
  else if (order === "trunkline-lease-use") lease?.use();
  else lease?.joinAgain();
  return succeeded;
}

/** What sanlock reports about the leases, without the fields that Trunkline does not read. */
function leasesOf(host: Host, hosts: readonly Host[]): string {
  const { lease, shared } = host;
  if (lease === undefined) return "";
  const { hasWatchdog, isUsed, watchdog } = lease.reported;
  const seconds = (ms: number): number => Math.floor(ms / 1_000);
  const others = hosts.flatMap(({ name, lease: other }, at) => {
    if (other === undefined) return [];
    // A host without storage notices no renewals, but sanlock's timers continue.
    const liveMs = lease.isCutOff ? Math.min(other.renewedMs, lease.renewedMs) : other.renewedMs;
    const state = other === lease ? "LIVE" : leaseStateAfter(shared.timers.nowMs() - liveMs);
    return [{ name, generation: other.generation, number: at + 1, liveMs, state }];
  });
  const space = `trunkline:${hosts.indexOf(host) + 1}:/srv/leases:0`;
  return [
    "== status",
    `daemon ${host.name}`,
    ` our_host_name=${host.name}`,
    ` use_watchdog=${Number(hasWatchdog)}`,
    ` monotime=${seconds(shared.timers.nowMs())}`,
    ...(lease.isHeld ? [`s ${space}`] : []),
    ` io_timeout=${pace.leaseRenewMs / 2_000}`,
    ` host_generation=${lease.generation}`,
    ` external_used=${Number(isUsed)}`,
    ` renewal_last_success=${seconds(lease.renewedMs)}`,
    "== states",
    `s ${space}`,
    ...others.map((one) => `h ${one.number} gen ${one.generation} timestamp 1 ${one.state}`),
    "== hosts",
    "lockspace trunkline",
    ...others.flatMap((one) => [
      `${one.number} timestamp 1`,
      ` owner_id=${one.number}`,
      ` owner_name=${one.name}`,
      ` last_live=${seconds(one.liveMs)}`,
      ` last_check=${seconds(lease.isCutOff ? lease.renewedMs : shared.timers.nowMs())}`,
    ]),
    "== setup",
    `LOCKSPACE=${space}`,
    `IO_TIMEOUT=${pace.leaseRenewMs / 2_000}`,
    ...(lease.isWaiting ? [] : ["wanted"]),
    "enabled",
    "resettable",
    "== watchdogs",
    ...(hasWatchdog ? ["watchdog0/state:active", "watchdog0/timeout:60", `watchdog0/identity:${watchdog}`] : []),
    "",
  ].join("\n");
}

const memoryOf = (host: Host): string =>
  `MemAvailable: ${Math.max(0, host.spec.memoryMiB - host.memoryHeldMiB) * 1024} kB`;

/** Each pool has a file system of its own: a share of one NFS server, or a disk of the host. */
function fileSystemOf({ spec }: Host, pool: string): FileSystem | undefined {
  const folder = folderOf(pool);
  const at = poolsOf(spec).indexOf(pool);
  switch (poolKind(spec, folder)) {
    case "shared":
      return {
        number: firstShare + at,
        device: `0:${firstShare + at}`,
        mount: `36 29 0:${firstShare + at} / ${folder} rw - nfs4 nas:${folder} rw\n`,
      };
    case "local":
      return {
        number: scsiMajor * 256 + at,
        device: `${scsiMajor}:${at}`,
        mount: `22 1 ${scsiMajor}:${at} / ${folder} rw - ext4 /dev/disk${at} rw\n`,
      };
    case undefined:
      return undefined;
  }
}

interface FileSystem {
  readonly number: number;
  readonly device: string;
  readonly mount: string;
}

const isOpen = (hosts: readonly Host[], image: DiskImage): boolean =>
  hosts
    .flatMap(({ copies }) => [...copies.values()].flatMap(({ disks }) => [...disks.values()]))
    .some((disk) => disk.image === image || disk.copy?.image === image);

const firstShare = 52;
const scsiMajor = 8;
const folderInode = 2;
const poolDepth = 3;

const notFound = ([program = ""]: readonly string[]): ShellResult => ({
  status: 127,
  stdout: "",
  stderr: `${program}: command not found`,
});
const printed = (stdout: string): ShellResult => ({ status: 0, stdout, stderr: "" });
const succeeded: ShellResult = { status: 0, stdout: "", stderr: "" };
const failed = (stderr: string): ShellResult => ({ status: 1, stdout: "", stderr });
