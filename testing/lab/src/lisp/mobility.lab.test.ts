/**
 * Tests the LISP map-server and tunnel routers in the network of `two-dc-lisp`. To save time, namespaces with one
 * address replace the VMs. tshark decodes the messages.
 */
import { spawn, spawnSync } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { LabContext } from "../context.ts";
import { labDown } from "../down.ts";
import { gatewayNodes, startGateways } from "../gateway/gateways.ts";
import { labFolder } from "../state/lab-folder.ts";
import { run, runUnchecked } from "../process/run.ts";
import { waitFor } from "../process/wait.ts";
import { StateFile } from "../state/state-file.ts";
import { planOf } from "../topology/plan-of.fixture.ts";
import type { LabPlan } from "../topology/lab-plan.ts";
import { ensureCable } from "../world/links.ts";
import { ensureLinuxBridge } from "../world/linux-bridges.ts";
import { ensureNamespace, inNamespace } from "../world/namespaces.ts";
import { ensureDefaultRoute, ensureRoutes, makeForwarding } from "../world/routing.ts";
import { ensureLispSpeaker } from "./daemons.ts";

const name = `l${process.pid}`;
const root = mkdtempSync(join(tmpdir(), "tl-lisp-"));
const vm = { address: "10.82.110.51", mac: "52:54:00:82:11:51", port: "up-web" } as const;
const withinMs = 15_000;
const hasTshark = spawnSync("tshark", ["--version"]).status === 0;
if (!hasTshark) process.stderr.write("tshark is not installed: nobody reads the messages of LISP\n");

/** Removes Open vSwitch, the SAN and the hosts. */
function networkOf(whole: LabPlan): LabPlan {
  const removed = new Set(["core", "san"]);
  const nodes = whole.nodes.filter((node) => !removed.has(node.name));
  const cables = whole.cables.filter(({ a, b }) => !removed.has(a.node.name) && !removed.has(b.node.name));
  return { ...whole, nodes, cables, bridges: [], hosts: [], vms: [], san: undefined };
}

describe.runIf(process.getuid?.() === 0)("LISP between two sites", () => {
  const folder = labFolder(root, name);
  const plan = networkOf(planOf("two-dc-lisp", folder, name));
  const namespaceOf = (node: string): string => plan.nodes.find((one) => one.name === node)?.namespace ?? node;
  const inNode = async (node: string, words: readonly string[]): Promise<number> =>
    (await runUnchecked(inNamespace(namespaceOf(node), words))).exitCode;

  beforeAll(async () => {
    const namespaces = plan.nodes.map(({ namespace }) => namespace);
    const state = StateFile.create(folder, {
      name,
      topology: plan.topology,
      topologyText: "",
      namespaces,
      folders: [folder],
    });
    const context: LabContext = { plan, state, log: () => undefined, signal: undefined };
    for (const node of plan.nodes) await ensureNamespace(plan, node.namespace, undefined);
    for (const router of plan.routers) await makeForwarding(context, router);
    for (const cable of plan.cables) await ensureCable(cable, undefined);
    for (const bridge of plan.linuxBridges) await ensureLinuxBridge(context, bridge);
    for (const router of plan.routers) await ensureRoutes(context, router);
    for (const client of plan.clients) await ensureDefaultRoute(context, client);
    for (const node of gatewayNodes(plan.gateways)) await startGateways(context, node);
    await Promise.all(plan.lisp.map((speaker) => ensureLispSpeaker(context, speaker)));
    for (const host of ["h1", "h2"])
      await run(["ip", "-n", namespaceOf(host), "link", "set", vm.port, "address", vm.mac]);
  });
  afterAll(async () => {
    await labDown({ name, root });
    rmSync(root, { recursive: true, force: true });
  });

  /** Simulates the arrival of a VM: its address, its MAC and a gratuitous ARP. */
  const place = async (host: string): Promise<void> => {
    const other = host === "h1" ? "h2" : "h1";
    await run(["ip", "-n", namespaceOf(other), "address", "flush", "dev", vm.port]);
    const lines = [`address add ${vm.address}/24 dev ${vm.port}`, "route replace default via 10.82.110.1"];
    await run(["ip", "-n", namespaceOf(host), "-batch", "-"], { input: `${lines.join("\n")}\n` });
    await inNode(host, ["arping", "-q", "-U", "-c", "1", "-I", vm.port, vm.address]);
  };
  const isReachable = async (from: string): Promise<boolean> =>
    (await waitFor(async () => ((await inNode(from, ["ping", "-c1", "-W1", vm.address])) === 0 ? true : undefined), {
      timeoutMs: withinMs,
    })) === true;
  const tunnelOf = async (node: string): Promise<string> =>
    (await run(["ip", "-n", namespaceOf(node), "route", "show", "exact", `${vm.address}/32`])).trim();

  const cases = [
    { host: "h1", leaf: "leaf1", locator: "10.82.201.2" },
    { host: "h2", leaf: "leaf2", locator: "10.82.202.3" },
    { host: "h1", leaf: "leaf1", locator: "10.82.201.2" },
  ] as const;

  test("a machine that moves to the other site stays reachable from outside and from its old neighbours", async () => {
    const dump = captureAt("edge");
    for (const { host, leaf, locator } of cases) {
      await place(host);
      expect(await isReachable("client"), `from outside to ${host}`).toBe(true);
      expect(await isReachable("webclient"), `from the segment in dc1 to ${host}`).toBe(true);
      expect(await isReachable("dbclient"), `from the other segment to ${host}`).toBe(true);
      expect(await tunnelOf(leaf)).toBe("");
      const follows = async () => ((await tunnelOf("edge")).includes(`dst ${locator} `) ? true : undefined);
      expect(await waitFor(follows, { timeoutMs: withinMs }), `the edge has ${await tunnelOf("edge")}`).toBe(true);
    }
    dump.kill("SIGTERM");
    await once(dump, "exit");
    if (hasTshark) expectAllMessages(await decodedMessages());
  });

  /** Captures traffic at the edge router, which is between all routers and the map-server. */
  const capture = join(root, "edge.pcap");
  const captureAt = (node: string): ChildProcess => {
    const words = inNamespace(namespaceOf(node), ["tcpdump", "-U", "-i", "any", "-w", capture, "udp port 4342"]);
    return spawn(words[0] ?? "", words.slice(1), { stdio: "ignore" });
  };
  const decodedMessages = async (): Promise<readonly string[]> => {
    const fields = ["_ws.col.Info", "_ws.malformed", "_ws.expert.message"].flatMap((field) => ["-e", field]);
    const read = ["tshark", "-r", capture, "-T", "fields", "-E", "separator=|", ...fields];
    return (await run(read, { environment: { HOME: root } })).trim().split("\n");
  };
  const expectAllMessages = (lines: readonly string[]): void => {
    expect(lines.filter((line) => !line.endsWith("||"))).toEqual([]);
    const kinds = new Set(lines.map((line) => line.replace(/ for .*|\|.*/g, "")));
    expect([...kinds]).toEqual(
      expect.arrayContaining([
        "Map-Register",
        "Map-Notify",
        "Encapsulated Map-Request",
        "Map-Reply",
        "Map-Request (SMR)",
        "Encapsulated Map-Request (SMR-invoked)",
      ]),
    );
  };
});
