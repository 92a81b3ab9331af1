/**
 * Finds the services that a host provides to other machines. The script needs no root and runs in any POSIX shell with
 * BusyBox or GNU tools.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostProcess } from "@trunkline/model";
import type { ServiceFacts } from "@trunkline/ports";
import { lastLine, neverRan } from "../../shell/commands.ts";
import type { ShellResult } from "../../shell/host-shell.ts";
import { incomplete, sectionsOf } from "../../shell/sections.ts";
import { addressesIn } from "./resources.ts";
import { socketsIn, socketsScript } from "./sockets.ts";

/**
 * Lists that can be empty end with `ok` to distinguish them from read errors.
 * Command lines are read only for ambiguous program names, and cut because QEMU's are long.
 */
const script = [
  "exec 2>/dev/null",
  'PATH="$PATH:/usr/sbin:/sbin"',
  'echo "== processes"',
  "grep -s . /proc/[0-9]*/comm",
  'echo "== namespaces"',
  "ls -l /proc/self/ns/net /proc/[0-9]*/ns/net",
  'echo "== commands"',
  'for name in $(grep -lsE "^(dnsmasq|node.*|MainThread|kvm|qemu-.*)$" /proc/[0-9]*/comm)',
  String.raw`do echo "$name:$(tr "\0\n" "\t " <"${"$"}{name%comm}cmdline" | cut -c 1-400)"`,
  "done",
  'echo "== lxc"',
  'grep -ls "^.lxc monitor. " /proc/[0-9]*/cmdline',
  'echo "== boot"',
  "cat /proc/sys/kernel/random/boot_id",
  'echo "== forwarding"',
  "cat /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding",
  'echo "== targets"',
  "grep -ls 1 /sys/kernel/config/target/*/*/tpgt_*/enable",
  "ls -d /sys/kernel/config/nvmet/ports/*/subsystems/*",
  'echo "== addresses"',
  "ip -o addr show && echo ok",
  'echo "== exports"',
  "cat /var/lib/nfs/etab && echo ok",
  'echo "== volumes"',
  "ls /var/lib/glusterd/vols && echo ok",
  ...socketsScript,
  'echo "== end"',
].join("; ");

export const servicesCommand: readonly string[] = ["sh", "-c", script];

export function servicesIn({ status, stdout, stderr }: ShellResult): Known<ServiceFacts> {
  const sections = sectionsOf(stdout);
  if (!sections.has("end")) {
    const complaint = lastLine(stderr);
    const what = neverRan.includes(status) ? "no command could be run on the host" : incomplete;
    return unknown(complaint === "" ? what : `${what}: ${complaint}`);
  }
  const lines = (name: string): readonly string[] => sections.get(name) ?? [];
  const names = new Map<string, string>(lines("processes").flatMap(valueOfPid));
  // PID 2 is kthreadd in the first PID namespace. It is missing in containers and with hidepid.
  if (names.get("2") !== "kthreadd") return unknown("the host's shell sees only some of its processes");
  const namespaces = lines("namespaces");
  const ownNamespace = namespaceIn(namespaces.find((line) => line.includes(" /proc/self/")));
  const others = new Set(
    namespaces.flatMap((line) => {
      const namespace = namespaceIn(line);
      return namespace === undefined || namespace === ownNamespace ? [] : [pidIn(line)];
    }),
  );
  const commands = new Map<string, string>(lines("commands").flatMap(valueOfPid));
  const processes = [...names].flatMap(([pid, name]): readonly HostProcess[] => {
    if (others.has(pid)) return [];
    const command = commands.get(pid);
    return [command === undefined ? { name } : { name, words: command.split("\t") }];
  });
  return known({
    processes: [...processes, ...lines("lxc").map(() => ({ name: "lxc monitor" }))],
    sockets: socketsIn(lines),
    nfsExports: listIn(lines("exports"), "/var/lib/nfs/etab cannot be read", (line) => line.split(/\s/)[0] ?? line),
    glusterVolumes: listIn(lines("volumes"), "/var/lib/glusterd/vols cannot be read", (line) => line),
    targets: lines("targets").map(
      (path) => /\/target\/[^/]+\/([^/]+)\//.exec(path)?.[1] ?? path.split("/").at(-1) ?? path,
    ),
    isForwarding: lines("forwarding").includes("1"),
    addresses: listIn(lines("addresses"), "the host's addresses cannot be read", (line) => addressesIn(line)[0] ?? ""),
    bootId: lines("boot")[0],
    networkNamespace: ownNamespace,
  });
}

/** Parses lines such as `/proc/812/comm:dnsmasq`. */
function valueOfPid(line: string): readonly (readonly [string, string])[] {
  const [, pid, value] = /^\/proc\/(\d+)\/comm:(.*)$/.exec(line) ?? [];
  return pid === undefined || value === undefined ? [] : [[pid, value]];
}

const pidIn = (line: string): string => /\/proc\/(\d+)\//.exec(line)?.[1] ?? "";

/** Parses lines such as `… /proc/812/ns/net -> net:[4026531840]`. Without root, other users' processes have none. */
const namespaceIn = (line: string | undefined): string | undefined => /-> '?(net:\[\d+\])/.exec(line ?? "")?.[1];

function listIn(lines: readonly string[], problem: string, read: (line: string) => string): Known<readonly string[]> {
  return lines.at(-1) === "ok" ? known(lines.slice(0, -1).map(read)) : unknown(problem);
}
