/**
 * Runs SNMP and LLDP agents on switches and routers: snmpd for ports, the lab's own program for bridge tables, and
 * lldpd for neighbours. Hosts run only lldpd.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { BUILD_TIMEOUT_MS } from "../limits.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { isAlive } from "../process/identity.ts";
import { ownProgram } from "../process/own-program.ts";
import { run, runUnchecked } from "../process/run.ts";
import { forEachInParallel } from "../process/wait.ts";
import type { LabPlan, NodePlan } from "../topology/lab-plan.ts";
import { inBuildNamespace } from "../world/namespaces.ts";
import { BRIDGE } from "../world/open-vswitch.ts";
import { runFolder, withOwnRun } from "../world/own-run.ts";
import { bridgeMib } from "./bridge-mib.ts";
import type { BridgeSource } from "./bridge-state.ts";

export type SwitchAgent = {
  readonly name: string;
  readonly address: string;
  readonly communityFile: string;
};

const loopback = "127.0.0.1";
const agentX = "agentx";
/** IANAifType. */
const ethernetCsmacd = 6;
const communityFile = (plan: LabPlan): string => join(plan.folder, "community");
const portFile = (node: NodePlan): string => join(node.folder, "snmp/port");

const hasSnmp = ({ kind }: NodePlan): boolean => kind === "switch" || kind === "router";

export function switchAgents(plan: LabPlan): readonly SwitchAgent[] {
  return plan.nodes
    .filter((node) => hasSnmp(node) && existsSync(portFile(node)))
    .map((node) => ({
      name: node.name,
      address: `${loopback}:${readFileSync(portFile(node), "utf8")}`,
      communityFile: communityFile(plan),
    }));
}

export async function ensureAgents(context: LabContext): Promise<void> {
  const { plan } = context;
  if (!existsSync(communityFile(plan)))
    writeFileSync(communityFile(plan), `${randomBytes(8).toString("hex")}\n`, { mode: 0o600 });
  await buildListen(context);
  await forEachInParallel(plan.nodes, async (node) => {
    if (hasSnmp(node)) await ensureSnmpd(context, node);
    if (hasSnmp(node) || node.kind === "host") await ensureLldpd(context, node);
  });
}

const listenPath = (plan: LabPlan): string => join(plan.folder, "host/listen");

async function buildListen({ plan, signal }: LabContext): Promise<void> {
  const path = listenPath(plan);
  if (existsSync(path)) return;
  mkdirSync(join(plan.folder, "host"), { recursive: true });
  const source = fileURLToPath(new URL("../../host/listen.c", import.meta.url));
  await run(inBuildNamespace(plan, ["gcc", "-O2", "-o", `${path}.new`, source]), {
    signal,
    timeoutMs: BUILD_TIMEOUT_MS,
  });
  await run(["mv", `${path}.new`, path], { signal });
}

async function ensureSnmpd(context: LabContext, node: NodePlan): Promise<void> {
  const { plan, state } = context;
  const folder = join(node.folder, "snmp");
  for (const needed of [folder, runFolder(node)]) mkdirSync(needed, { recursive: true });
  const socket = join(runFolder(node), agentX);
  const known = state.process(node.name, "snmpd");
  if (known === undefined || !isAlive(known)) {
    rmSync(socket, { force: true });
    writeFileSync(portFile(node), String(await freePort(portFile(node))));
    writeFileSync(
      join(folder, "bridge.json"),
      JSON.stringify({ source: sourceOf(plan, node), vlans: vlansOf(plan, node) }),
    );
    writeFileSync(join(folder, "snmpd.conf"), snmpdConfiguration(plan, node, folder), { mode: 0o600 });
  }
  const port = readFileSync(portFile(node), "utf8");
  const snmpd = ["snmpd", "-f", "-Lo", "-r", "-C", "-c", join(folder, "snmpd.conf"), "-p", join(folder, "pid")];
  await ensureDaemon(context, {
    node: node.name,
    role: "snmpd",
    command: [listenPath(plan), port, ...withOwnRun(node, snmpd)],
    logFile: join(folder, "snmpd.log"),
    // Use no files of the machine's own agent. Numeric OIDs need no MIB files.
    environment: { SNMPCONFPATH: folder, SNMP_PERSISTENT_DIR: join(folder, "kept"), MIBS: "" },
    isReady: async () => existsSync(socket),
  });
  await startBridgeProgram(plan, Number(port));
}

/** GetNextRequest for the Bridge MIB, 1.3.6.1.2.1.17 (RFC 3416, section 3). */
const nextInBridgeMib = Buffer.from("a117020101020100020100300c300a06062b06010201110500", "hex");

/**
 * snmpd starts the program at the first request, and blocks until it answers. On a busy machine, lldpd would then lose
 * its connection to snmpd for good.
 */
async function startBridgeProgram(plan: LabPlan, port: number): Promise<void> {
  const community = Buffer.from(readFileSync(communityFile(plan), "utf8").trim());
  const body = Buffer.concat([Buffer.of(2, 1, 1, 4, community.length), community, nextInBridgeMib]);
  const socket = createSocket("udp4");
  try {
    socket.send([Buffer.of(0x30, body.length), body], port, loopback);
    await once(socket, "message", { signal: AbortSignal.timeout(BUILD_TIMEOUT_MS) });
  } finally {
    socket.close();
  }
}

/** Prefers the port of the last start, because controllers may use it to connect to this switch. */
async function freePort(file: string): Promise<number> {
  const before = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  for (const port of [before, 0]) {
    const socket = createSocket("udp4");
    try {
      socket.bind(port, loopback);
      await once(socket, "listening");
      return socket.address().port;
    } catch {
      // The port is in use, so try the next one.
    } finally {
      socket.close();
    }
  }
  throw new Error("the machine has no free port");
}

function snmpdConfiguration(plan: LabPlan, node: NodePlan, folder: string): string {
  const port = readFileSync(portFile(node), "utf8");
  const isBridge = sourceOf(plan, node) !== undefined;
  const ports = portsOf(plan, node);
  const words = [...ownProgram("bridge"), join(folder, "bridge.json")];
  // Machines of the lab cannot reach the loopback address of the machine that runs it.
  const managed = plan.routers
    .flatMap((router) => (router.node.name === node.name ? router.interfaces : []))
    .flatMap(({ segment, address }) => (segment.name === "management" ? [`,udp:${address}:161`] : []));
  return [
    `agentAddress udp:${loopback}:${port}${managed.join("")}`,
    `rocommunity ${readFileSync(communityFile(plan), "utf8").trim()}`,
    `sysName ${node.name}`,
    "master agentx",
    `agentXSocket /run/${agentX}`,
    // Report the configured capacity. The kernel reports 10 Gbit/s for all virtual interfaces.
    ...ports.flatMap(({ device, capacityBps }) =>
      capacityBps === undefined ? [] : [`interface ${device} ${ethernetCsmacd} ${capacityBps}`],
    ),
    `include_ifmib_iface_prefix ${ports.map(({ device }) => device).join(" ")}`,
    "interface_fadeout 0",
    ...(isBridge ? [`pass_persist .${bridgeMib.join(".")} ${words.join(" ")}`] : []),
    "",
  ].join("\n");
}

type Port = { readonly device: string; readonly capacityBps?: number };

/** Network devices with cables. The underlay of a tunnel belongs to a carrier, which does not forward LLDP. */
const portsOf = ({ cables }: LabPlan, node: NodePlan): readonly Port[] =>
  cables.flatMap(({ a, b, kind, capacityBps }) =>
    [a, b].flatMap(({ node: { name }, device }) =>
      name === node.name && kind !== "dci" ? [{ device, ...(capacityBps !== undefined && { capacityBps }) }] : [],
    ),
  );

function sourceOf({ bridges, linuxBridges }: LabPlan, { name }: NodePlan): BridgeSource | undefined {
  const bridge = bridges.find(({ node }) => node.name === name);
  if (bridge !== undefined)
    return {
      kind: "open-vswitch",
      bridge: BRIDGE,
      database: `unix:${bridge.databaseSocket}`,
      control: bridge.controlSocket,
    };
  const own = linuxBridges.filter(({ node }) => node.name === name);
  if (own.length === 0) return undefined;
  return { kind: "linux-bridges", bridges: own.map((one) => ({ name: one.name, vlanId: one.segment.vlanId })) };
}

function vlansOf(
  { bridges, linuxBridges, segments }: LabPlan,
  { name }: NodePlan,
): readonly { readonly id: number; readonly name: string }[] {
  const ports = bridges.filter(({ node }) => node.name === name).flatMap((bridge) => bridge.ports);
  const ids = new Set([
    ...ports.flatMap((port) => ("vlanIds" in port ? port.vlanIds : [port.vlanId])),
    ...linuxBridges.filter(({ node }) => node.name === name).map(({ segment }) => segment.vlanId),
  ]);
  return segments
    .filter(({ vlanId }) => ids.has(vlanId))
    .map((segment) => ({ id: segment.vlanId, name: segment.name }));
}

async function ensureLldpd(context: LabContext, node: NodePlan): Promise<void> {
  const folder = join(node.folder, "lldp");
  for (const needed of [folder, join(runFolder(node), "lldpd")]) mkdirSync(needed, { recursive: true });
  // lldpd reads this file without root privileges, so it is in /run.
  writeFileSync(join(runFolder(node), "lldpd.conf"), lldpdConfiguration(context.plan, node));
  const agent = hasSnmp(node) ? ["-x", "-X", `/run/${agentX}`] : [];
  const question = withOwnRun(node, ["lldpcli", "show", "configuration"]);
  await ensureDaemon(context, {
    node: node.name,
    role: "lldpd",
    command: withOwnRun(node, ["lldpd", "-d", "-O", "/run/lldpd.conf", ...agent]),
    logFile: join(folder, "lldpd.log"),
    isReady: async () => (await runUnchecked(question, { signal: context.signal })).exitCode === 0,
  });
}

/** The standard interval is 30 seconds (IEEE 802.1AB, 9.2.5.6). A shorter one makes new labs discoverable sooner. */
const lldpIntervalS = 5;

function lldpdConfiguration(plan: LabPlan, node: NodePlan): string {
  const role = node.kind === "host" ? undefined : node.kind === "router" ? "router" : "bridge";
  return [
    `configure system hostname ${node.name}`,
    `configure system interface pattern ${portsOf(plan, node)
      .map(({ device }) => device)
      .join(",")}`,
    `configure lldp tx-interval ${lldpIntervalS}`,
    ...(role === undefined
      ? []
      : [`configure system capabilities enabled ${role}`, "configure lldp portidsubtype ifname"]),
    "",
  ].join("\n");
}
