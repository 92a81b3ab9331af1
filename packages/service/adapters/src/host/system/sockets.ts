/** Reads the TCP sockets of a host from /proc, which needs no root. */
import { SocketAddress } from "node:net";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostSockets, TcpSocket } from "@trunkline/model";

/** `ss` only adds the names of programs. A kernel without IPv6 has no file tcp6. */
export const socketsScript: readonly string[] = [
  'echo "== sockets"',
  `list() { awk 'NR > 1 { print $2, $3, $4 }' "$1"; }`,
  "list /proc/net/tcp && { [ ! -e /proc/net/tcp6 ] || list /proc/net/tcp6; } && echo ok",
  'echo "== listeners"',
  "ss -ltnp",
  'echo "== ports"',
  "cat /proc/sys/net/ipv4/ip_local_port_range",
  'echo "== login"',
  'echo "$SSH_CONNECTION"',
];

/** Numbers of include/net/tcp_states.h in Linux. */
const states: ReadonlyMap<string, TcpSocket["state"]> = new Map([
  ["01", "connected"],
  ["04", "closing"],
  ["05", "closing"],
  ["06", "closing"],
  ["0A", "listening"],
]);

/** Parses lines such as `0100007F:0016 0100007F:9C40 01`. */
export function socketsIn(lines: (section: string) => readonly string[]): Known<HostSockets> {
  const table = lines("sockets");
  const rows = table.slice(0, -1).flatMap((line) => {
    const row = /^(\w{8}|\w{32}):(\w{4}) (\w{8}|\w{32}):(\w{4}) (\w\w)$/.exec(line);
    return row === null ? [] : [row];
  });
  if (table.at(-1) !== "ok" || rows.length !== table.length - 1) return unknown("/proc/net/tcp cannot be read");
  const sockets = rows.flatMap(([, address = "", port = "", peer = "", peerPort = "", code = ""]): TcpSocket[] => {
    const state = states.get(code);
    if (state === undefined) return [];
    const ports = { port: Number.parseInt(port, 16), peerPort: Number.parseInt(peerPort, 16) };
    return [{ state, address: /^0+$/.test(address) ? null : addressIn(address), peer: addressIn(peer), ...ports }];
  });
  const [, first = "32768", last = "60999"] = /^(\d+)\s+(\d+)$/.exec(lines("ports")[0] ?? "") ?? [];
  const sshPort = lines("login")[0]?.split(" ")[3];
  return known({
    sockets,
    programs: programsIn(lines("listeners")),
    clientPorts: [Number(first), Number(last)],
    sshPort: sshPort === undefined ? undefined : Number(sshPort),
  });
}

/** The kernel prints words of 32 bits in the byte order of the processor, which is little-endian on x86 and ARM. */
function addressIn(hex: string): string {
  const bytes = Buffer.from(hex, "hex").swap32();
  if (bytes.length === 4) return bytes.join(".");
  const groups = bytes.toString("hex").replaceAll(/(.{4})(?!$)/g, "$1:");
  return new SocketAddress({ address: groups, family: "ipv6" }).address.replace(/^::ffff:(?=\d+\.)/, "");
}

/** Parses lines such as `LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=812,fd=3))`. */
function programsIn(lines: readonly string[]): ReadonlyMap<number, readonly string[]> {
  const programs = new Map<number, readonly string[]>();
  for (const line of lines) {
    const port = Number(/:(\d+)\s/.exec(line)?.[1]);
    const names = [...line.matchAll(/\("(.*?)",pid=/g)].map(([, name = ""]) => name);
    if (names.length > 0) programs.set(port, [...new Set([...(programs.get(port) ?? []), ...names])]);
  }
  return programs;
}
