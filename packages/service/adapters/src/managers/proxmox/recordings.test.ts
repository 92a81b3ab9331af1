/**
 * Replays recordings of Proxmox VE 9.2's own services through the adapter. Each migration also runs against the
 * stand-in, which must give the same result.
 */
import { emptyFabric, indexFabric, managedNicChecks, parseFabricDocument, withManagedCluster } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { ManagerReading } from "@trunkline/model";
import type { ManagedMove, Manager, ManagerTask } from "@trunkline/ports";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { systemClock } from "../../system/system-clock.ts";
import { hasRecordings, outputOf, proxmoxScenarios, publicRecording } from "../external-files.fixture.ts";
import type { Connect } from "../https.ts";
import { readManagerRecording } from "../recording.ts";
import { apiRoot } from "./api.ts";
import { proxmoxManager } from "./manager.ts";
import { proxmoxExchange, replayProxmox, targetOf } from "./recording.ts";
import { StandInCluster } from "./stand-in-cluster.fixture.ts";
import type { StandInOutcome } from "./stand-in-cluster.fixture.ts";

const { signal } = new AbortController();
const recorded = proxmoxExchange.extend({ login: z.string() });
type Recorded = z.output<typeof recorded>;

const loaded = new Map<string, readonly Recorded[]>();

function scenario(name: string): readonly Recorded[] {
  const exchanges =
    loaded.get(name) ??
    outputOf("tar", "-xOf", proxmoxScenarios, `proxmox-9.2-trial/${name}.jsonl`)
      .trim()
      .split("\n")
      .flatMap((line) => recorded.safeParse(JSON.parse(line)).data ?? []);
  loaded.set(name, exchanges);
  return exchanges;
}

const open = (connect: Connect, name = "move"): Manager =>
  proxmoxManager(
    { product: "proxmox", url: "https://pve1.invalid:8006" },
    { kind: "token", token: `trunkline@pve!${name}=unused` },
    connect,
    systemClock,
  );

/** The cluster at rest, without the state of VMs, and the preconditions of a VM that may migrate. */
function background(): readonly Recorded[] {
  const inventory = scenario("inventory").filter(({ path }) => !path.endsWith("/status/current"));
  const allowed = scenario("migrate").filter(
    ({ method, path, status }) => method === "GET" && path.endsWith("/migrate") && status === 200,
  );
  const everywhere = ["pve1", "pve2", "pve3"].flatMap((node) =>
    ["100", "101", "102"].flatMap((vm) =>
      allowed.map((one) => ({ ...one, params: {}, path: `/nodes/${node}/qemu/${vm}/migrate` })),
    ),
  );
  return [...inventory, ...everywhere];
}

/** A manager that sees a scenario up to a line. */
function replay(exchanges: readonly Recorded[], login?: string) {
  const base = background();
  let transport = replayProxmox(base);
  const manager = open(
    () => ({ ...transport, send: async (request, own) => await transport.send(request, own) }),
    login,
  );
  const advanceTo = (line: number): void => {
    transport = replayProxmox([...base, ...exchanges.slice(0, line + 1)]);
  };
  return { manager, advanceTo };
}

async function readingOf(exchanges: readonly Recorded[]): Promise<ManagerReading> {
  const { manager, advanceTo } = replay(exchanges);
  advanceTo(exchanges.length);
  return await manager.read(signal);
}

function standInOf(cluster: StandInCluster): Manager {
  return open(() => ({
    host: "the stand-in",
    send: async (request) => {
      const { status, reason, body } = cluster.answer("pve1", "trunkline@pve!move", {
        method: request.method,
        ...targetOf(request),
      });
      return await Promise.resolve({ status, reason, cookies: [], text: JSON.stringify(body) });
    },
    close: () => undefined,
  }));
}

const nodes = ["pve1", "pve2", "pve3"].map((name) => ({ name }));
const isStart = ({ method, path }: Recorded): boolean => method === "POST" && path.endsWith("/migrate");

function moveOf({ path, params }: Recorded): ManagedMove {
  const [, , source = "", , vm = ""] = path.split("/");
  return { vm, source: hostName(source), target: hostName(String(params["target"])) };
}

async function startedBy({ migrations }: Manager, move: ManagedMove) {
  const mark = (await migrations?.mark(move, signal)) ?? "";
  const start = await migrations?.start(move, undefined, signal);
  if (migrations === undefined || start?.kind !== "started")
    throw new Error(`the start failed: ${JSON.stringify(start)}`);
  return { migrations, mark, task: start.task };
}

/** Starts the first migration of a scenario, and polls after each recorded answer. */
async function replayedMigration(name: string) {
  const exchanges = scenario(name);
  const first = exchanges.findIndex(isStart);
  const next = exchanges.findIndex((one, at) => at > first && isStart(one) && one.status === 200);
  const { manager, advanceTo } = replay(exchanges);
  const move = moveOf(exchanges[first] ?? recorded.parse({}));
  advanceTo(first);
  const start = await manager.migrations?.start(move, undefined, signal);
  const task = start?.kind === "started" ? start.task : "";
  const states: ManagerTask[] = [];
  for (const [at, { path }] of exchanges.slice(0, next < 0 ? undefined : next).entries()) {
    advanceTo(at);
    if (at <= first || !path.includes("/tasks")) continue;
    // The recording has the status of a task only after the list that names it.
    const state = await manager.migrations?.follow(task, signal).catch(() => undefined);
    if (state !== undefined) states.push(state);
  }
  return { manager, move, task, states };
}

const summaryOf = (last: ManagerTask | undefined) => ({
  state: last?.state,
  isHaManaged: last?.isHaManaged,
  status: last?.error?.replace(/:.*/s, ""),
});

describe.runIf(hasRecordings)("recorded migrations", () => {
  test.each<[string, StandInOutcome, { host: string; lock?: string }, string | undefined]>([
    ["migrate", "moved", { host: "pve2" }, undefined],
    ["bridge-missing", "failed", { host: "pve1" }, "migration problems: [pve2] bridge 'vmbr1' does not exist"],
    ["cancel", "cancelled", { host: "pve2" }, "unexpected status"],
    ["cancel-at-switch-over", "moved-and-killed", { host: "pve1", lock: "migrate" }, "unexpected status"],
    ["cancel-with-silent-target", "cancelled", { host: "pve1" }, "unexpected status"],
    ["target-dies", "failed", { host: "pve1" }, "migration problems"],
    ["task-dies", "killed", { host: "pve1", lock: "migrate" }, "unexpected status"],
    ["ha-migrate", "moved", { host: "pve2" }, undefined],
    ["hook-refuses", "failed", { host: "pve3" }, "migration problems: [pve1] hookscript error"],
  ])("%s: the VM's place is found, and the stand-in agrees", async (name, outcome, place, error) => {
    const { manager, move, task, states } = await replayedMigration(name);
    const [last, isHaManaged] = [states.at(-1), task.includes(":hamigrate:")];
    expect(last?.state).toBe("ended");
    expect(last?.error?.slice(0, error?.length)).toBe(error);
    expect(await manager.locate(move.vm, signal)).toEqual({ kind: "present", power: "running", ...place });

    const vms = [{ vmid: Number(move.vm), name: "vm", node: move.source, nets: [], isHaManaged }];
    const cluster = new StandInCluster({ nodes, vms, carryOut: async () => await Promise.resolve(outcome) });
    const standIn = standInOf(cluster);
    const own = await startedBy(standIn, move);
    await cluster.idle();
    expect(summaryOf(await own.migrations.follow(own.task, signal))).toEqual(summaryOf(last));
    expect(await standIn.locate(move.vm, signal)).toEqual(await manager.locate(move.vm, signal));
  });

  test("migrate: progress comes from the log, and never the rate of its summary", async () => {
    const { states } = await replayedMigration("migrate");
    expect(states.at(-1)).toMatchObject({
      transferredBytes: Math.round(110.8 * 2 ** 20),
      totalBytes: Math.round(192.8 * 2 ** 20),
      downtimeMs: 31,
    });
    expect(states.map(({ rateBps }) => rateBps)).not.toContain(Math.round(32.1 * 2 ** 20) * 8);
  });

  test("ha-cancel: the request's success is no end, and the migration cannot be cancelled", async () => {
    const { manager, task, states } = await replayedMigration("ha-cancel");
    expect(states.map(({ state }) => state).filter((state, at, all) => state !== all[at - 1])).toEqual([
      "waiting",
      "running",
      "ended",
    ]);
    expect(await manager.migrations?.cancel(task, signal)).toContain("only root can stop it");
  });

  test("maintenance: the node is refused although Proxmox allows it; a new process finds only the new task", async () => {
    const exchanges = scenario("maintenance");
    const [first, { manager, advanceTo }] = [exchanges.findIndex(isStart), replay(exchanges)];
    const move = moveOf(exchanges[first] ?? recorded.parse({}));
    advanceTo(first);
    expect(await manager.precheck(move, signal)).toMatchObject([
      { severity: "block", message: "pve3 is in maintenance" },
    ]);
    const { migrations, mark, task } = await startedBy(manager, move);
    expect(await migrations.find(move, mark, signal)).toBeUndefined();
    const later = replay(scenario("node-silent"));
    later.advanceTo(1);
    expect(await later.manager.migrations?.find(move, mark, signal)).toBe(task);
  });

  test("ha-rules: a preferred node is a must rule", async () => {
    const exchanges = scenario("ha-rules");
    const { rules, vms } = await readingOf(exchanges.slice(0, exchanges.findIndex(isStart)));
    const web = vms.find(({ key }) => key === "100");
    expect(rules).toMatchObject([
      { name: "home", kind: "on", level: "must", vms: [web?.id], hosts: ["pve1"], isEnabled: true },
    ]);
    expect(web?.isHaManaged).toBe(true);
  });

  test("node-silent: the node's VM is kept but not located, and without quorum nothing starts", async () => {
    const exchanges = scenario("node-silent");
    const { manager, advanceTo } = replay(exchanges);
    await manager.read(signal);
    advanceTo(exchanges.findIndex(({ status }) => status === 595) + 2);
    const { hosts, vms } = await manager.read(signal);
    expect(hosts.map(({ silent }) => silent !== undefined)).toEqual([false, false, true]);
    expect(hosts[2]?.network.uplinks).toMatchObject([{ name: "eth1" }]);
    expect(vms.find(({ key }) => key === "101")).toMatchObject({ host: "pve3", nics: [{ tag: 20 }] });
    expect(await manager.locate("101", signal)).toMatchObject({ kind: "unknown" });
    const [source, target] = [hostName("pve1"), hostName("pve3")];
    expect(await manager.precheck({ vm: "100", source, target }, signal)).toMatchObject([{ severity: "block" }]);
    advanceTo(exchanges.length);
    expect(await manager.read(signal)).toMatchObject({ hasQuorum: false, vms: { length: 3 } });
    expect(await manager.locate("100", signal)).toEqual({ kind: "unknown", why: "the cluster has no quorum" });
    expect(await manager.migrations?.start({ vm: "102", source, target }, undefined, signal)).toEqual({
      kind: "refused",
      why: "cluster not ready - no quorum?",
    });
  });

  test("rights: a token without rights is an error, and an auditor cannot migrate", async () => {
    const of = (login: string) => scenario("rights").filter((one) => one.login === login);
    await expect(readingOf(of("none"))).rejects.toMatchObject({ code: "manager.rights" });
    const [wrong, auditor] = [replay(of("wrong")), replay(of("read"), "read")];
    for (const { advanceTo } of [wrong, auditor]) advanceTo(Infinity);
    await expect(wrong.manager.test(signal)).rejects.toMatchObject({ code: "manager.login" });
    expect(await auditor.manager.test(signal)).toMatchObject({
      cluster: "trial",
      cannotMigrate: {
        message: "trunkline@pve!read lacks VM.Migrate on /vms",
        fix: expect.stringMatching(/; pveum acl .* PVEAuditor,TrunklineMigrate /),
      },
    });
    const move = { vm: "100", source: hostName("pve1"), target: hostName("pve2") };
    expect(await auditor.manager.precheck(move, signal)).toMatchObject([{ severity: "unknown" }]);
    expect(await auditor.manager.migrations?.start(move, undefined, signal)).toMatchObject({ kind: "refused" });
  });
});

/** Returns the checks of a move that do not pass. */
function obstacles(reading: ManagerReading, base: Fabric, key: string, target: string): readonly string[] {
  const index = indexFabric(withManagedCluster(base, reading).fabric);
  return reading.vms
    .filter((vm) => vm.key === key)
    .flatMap((vm) => managedNicChecks(index, reading, vm, hostName(target)))
    .flatMap(({ severity, rule, subject }) => (severity === "pass" ? [] : [`${severity} ${rule} ${subject}`]));
}

/** The switch of the recorded cluster. */
const leaf = (secondPort: string): Fabric =>
  parseFabricDocument(
    `devices:
${nodes.map(({ name }) => `  - { name: ${name}, kind: host, ports: [{ name: eth1, trunk: all }] }`).join("\n")}
  - { name: leaf, kind: switch, ports: [{ name: e1, trunk: [10, 20] }, { name: e2, trunk: [${secondPort}] }, { name: e3, trunk: [10, 20] }] }
links: [{ a: pve1/eth1, b: leaf/e1 }, { a: pve2/eth1, b: leaf/e2 }, { a: pve3/eth1, b: leaf/e3 }]`,
    "leaf.yaml",
  );

describe.runIf(hasRecordings)("recorded networks", () => {
  test("inventory: hosts, VMs and peers are read", async () => {
    const reading = await readingOf([]);
    expect(reading).toMatchObject({
      cluster: "trial",
      version: "9.2.11",
      hasQuorum: true,
      isBalancing: false,
      remarks: [],
      migrations: [],
      peers: { length: 3 },
    });
    expect(
      reading.vms.map(({ name, host, memoryMiB, nics }) => [name, host, memoryMiB, nics[0]?.network, nics[0]?.tag]),
    ).toEqual([
      ["db", "pve1", 192, "vmbr0", 20],
      ["lonely", "pve1", 192, "vmbr1", undefined],
      ["web", "pve3", 192, "vmbr0", 10],
    ]);
    expect(obstacles(reading, leaf("10, 20"), "101", "pve2")).toEqual([]);
    expect(obstacles(reading, emptyFabric, "101", "pve2")).toEqual(["unknown vlan-trunked pve2/eth1"]);
  });

  test.each([
    ["vlan-missing-on-node", "10, 20", "block vlan-trunked pve3/eth1"],
    ["vlan-missing-on-switch", "10", "block vlan-trunked leaf/e2"],
    ["bridge-missing", "10, 20", "block bridge-present pve2/vmbr1"],
  ])("%s: the move that Proxmox's preconditions allow is blocked", async (name, secondPort, obstacle) => {
    const { manager, move } = await replayedMigration(name);
    expect(await manager.precheck(move, signal)).toMatchObject([{ severity: "pass" }]);
    expect(obstacles(await readingOf([]), leaf(secondPort), move.vm, move.target)).toEqual([obstacle]);
  });

  test("pending-network: a VLAN that was added but not applied proves nothing", async () => {
    expect(obstacles(await readingOf(scenario("pending-network")), leaf("10, 20"), "101", "pve3")).toEqual([
      "unknown vlan-trunked pve3/eth1",
      "block network-applied pve3/vmbr0",
    ]);
  });

  test("the public cluster of version 9.1 has its VMs without templates, and a bridge on only one node", async () => {
    const reading = await readManagerRecording(
      outputOf("xz", "-dc", publicRecording("proxmox-9.1.5-inventory.jsonl.xz")),
      systemClock,
    );
    if (reading === undefined) throw new Error("the recording was not recognised");
    expect(reading.vms.map(({ key, power }) => `${key} ${power}`).sort()).toEqual([
      "100 running",
      "101 shutoff",
      "104 running",
      "105 shutoff",
      "106 shutoff",
      "110 shutoff",
      "913 shutoff",
    ]);
    expect(reading.vms.find(({ key }) => key === "100")).toMatchObject({
      cpu: { model: "host" },
      hasSnapshots: true,
      disks: [
        { name: "efidisk0" },
        { name: "scsi0", storage: "local-lvm", bytes: 10 * 2 ** 30, isReplicable: false },
        {},
        {},
        { name: "tpmstate0" },
      ],
    });
    expect(reading.hosts[0]?.processor?.vendor).toBe("AuthenticAMD");
    expect(reading.hosts[0]?.network.uplinks).toMatchObject([
      { name: "ens160", switch: "vmbr0", mac: "00:50:56:b1:68:47" },
      { name: "ens224" },
    ]);
    expect(obstacles(reading, emptyFabric, "110", "vmpvetest2")).toEqual([
      "unknown vlan-trunked vmpvetest2/vmbr1",
      "block bridge-present vmpvetest2/vmbr2",
    ]);
  });
});

/** Returns `path: type` for all values of an answer. */
function shapeOf(value: unknown, path = ""): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => shapeOf(item, `${path}[]`));
  if (typeof value !== "object" || value === null)
    return value === undefined ? [] : [`${path}: ${value === null ? "null" : typeof value}`];
  return Object.entries(value).flatMap(([key, inner]) => shapeOf(inner, `${path}.${key}`));
}

describe.runIf(hasRecordings)("the stand-in", () => {
  const nets = ["virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=10"];
  const openVswitch = [
    { iface: "eth1", type: "OVSPort", active: 1 },
    { iface: "vmbr0", type: "OVSBridge", active: 1 },
  ];
  const clusterWith = (web: string) =>
    new StandInCluster({
      nodes: nodes.map((node) => ({ ...node, interfaces: openVswitch })),
      vms: [web, "pve1", "pve1"].map((node, at) => ({
        vmid: 100 + at,
        name: "vm",
        node,
        nets,
        isHaManaged: at === 0 && web === "pve3",
      })),
    });

  test("answers the recorded requests with the recorded status, and only with fields of the recorded types", () => {
    const differences = (["inventory", "rights"] as const).flatMap((name) => {
      const cluster = clusterWith(name === "inventory" ? "pve3" : "pve1");
      const known = scenario(name).filter(({ login }) => cluster.privileges.has(`trunkline@pve!${login}`));
      const answered = known
        .map((one) => ({ one, own: cluster.answer("pve1", `trunkline@pve!${one.login}`, one) }))
        .filter(({ own }) => own.status !== 501);
      expect(answered.length).toBeGreaterThan(10);
      return answered.flatMap(({ one, own }) => {
        const shape = new Set(shapeOf(one.body));
        const invented = [...new Set(shapeOf(own.body))].filter((field) => !shape.has(field) && one.login !== "none");
        const isRefusalAlike = one.status === own.status && (one.status === 200 || one.reason === own.reason);
        return [...(isRefusalAlike ? [] : [`status ${own.status} ${own.reason}`]), ...invented].map(
          (what) => `${one.login} ${one.method} ${apiRoot}${one.path} ${what}`,
        );
      });
    });
    expect(differences).toEqual([]);
  });

  test("treats a node that is cut off like the recorded cluster", () => {
    const cluster = clusterWith("pve1");
    cluster.vm(101).node = "pve3";
    cluster.node("pve3").silence = "cut-off";
    const exchanges = scenario("node-silent");
    const after = exchanges.slice(exchanges.findIndex(({ path }) => path === "/cluster/status"));
    const statuses = after.map((one) => {
      if (JSON.stringify(one.body ?? null).includes('"quorate":0')) cluster.node("pve2").silence = "cut-off";
      return cluster.answer("pve1", `trunkline@pve!${one.login}`, one).status;
    });
    expect(statuses).toEqual(after.map(({ status }) => status));
  });
});
