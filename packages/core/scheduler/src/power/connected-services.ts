/** Finds the TCP services of a host that other machines use, whatever the programs are called. Pure. */
import type { HostSockets, TcpSocket } from "@trunkline/model";

/** Services whose clients only manage or observe the host. The entries are those of `power.harmlessServices`. */
const usuallyHarmless: readonly string[] = [
  ["22", "sshd*", "dropbear"],
  // libvirt with its migration ports and consoles, and the database of Open vSwitch.
  ["16509", "16514", "49152-49215", "5900-5999", "6640", "libvirtd", "virtproxyd", "qemu-system-*", "qemu-kvm", "kvm"],
  // Prometheus exporters of node and libvirt. Debian's names are cut after "prometheus-".
  ["9100", "9177", "*exporter*", "prometheus-*"],
  // Zabbix, NRPE, Icinga, Checkmk, Munin, Netdata, Telegraf, collectd, PCP and SNMP.
  ["10050", "5666", "5665", "6556", "4949", "19999", "9273", "9103", "44321", "161"],
  ["zabbix_agent*", "nrpe", "cmk-agent-ctl", "munin-node", "netdata", "telegraf", "collectd", "pmcd", "snmpd"],
].flat();

const namedPeers = 3;
const nfsPort = 2_049;
const rpcbindPort = 111;
const firstUnprivilegedPort = 1_024;

/** @param harmless ports, ranges of ports, and names of programs with `*`. */
export function connectedServices(host: HostSockets, harmless: readonly string[]): readonly string[] {
  const rules = [...usuallyHarmless, ...harmless, String(host.sshPort ?? "")].map(ruleOf);
  const peersByPort = new Map<number, Set<string>>();
  for (const { port, peer } of incoming(host))
    peersByPort.set(port, (peersByPort.get(port) ?? new Set<string>()).add(peer));
  return [...peersByPort]
    .toSorted(([one], [other]) => one - other)
    .flatMap(([port, addresses]) => {
      const programs = host.programs.get(port) ?? [];
      if (rules.some((isHarmless) => isHarmless(port, programs))) return [];
      const peers = [...addresses].toSorted();
      const more = peers.length > namedPeers ? ` and ${peers.length - namedPeers} more` : "";
      const name = programs.length === 0 ? "" : `${programs.join(", ")}; `;
      return [`${unknownService} ${port} (${name}used by ${peers.slice(0, namedPeers).join(", ")}${more})`];
    });
}

export const unknownService = "the service on TCP port";

function incoming({ sockets, programs, clientPorts: [first, last] }: HostSockets): readonly TcpSocket[] {
  const listeners = new Set(
    sockets.flatMap((one) => (one.state === "listening" ? [`${one.address} ${one.port}`] : [])),
  );
  const own = new Set(sockets.map(({ address }) => address));
  const nfsServers = new Set(sockets.flatMap(({ peer, peerPort }) => (peerPort === nfsPort ? [peer] : [])));
  return sockets.filter(({ state, address, port, peer }) => {
    if (state === "listening" || own.has(peer) || peer.startsWith("127.")) return false;
    const isClientPort = port >= first && port <= last;
    // An NFS server calls its clients back for locks and delegations.
    const isRpc = (programs.get(port) ?? []).every((name) => name.startsWith("rpc") || name === "systemd");
    if (nfsServers.has(peer) && (isClientPort || port === rpcbindPort) && isRpc) return false;
    if (listeners.has(`${address} ${port}`) || listeners.has(`null ${port}`)) return true;
    // Some servers stop listening after their only client has connected. Clients of NFS use privileged ports.
    return state === "connected" && !isClientPort && port >= firstUnprivilegedPort;
  });
}

function ruleOf(entry: string): (port: number, programs: readonly string[]) => boolean {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(entry) ?? [];
  if (first !== undefined) return (port) => port >= Number(first) && port <= Number(last);
  // Linux cuts the names of programs to 15 characters.
  const parts = entry.includes("*") ? entry.split("*") : [entry.slice(0, 15)];
  const pattern = new RegExp(`^${parts.map((part) => RegExp.escape(part)).join(".*")}$`);
  return (_, programs) => programs.some((name) => pattern.test(name));
}
