import { hostName } from "@trunkline/model";
import type { ManagerAccess, ManagerLogin } from "@trunkline/model";
import type { Manager, ManagerMigrations } from "@trunkline/ports";
import { describe, expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../system/system-clock.ts";
import { managerConnector } from "../connector.ts";
import { managerLimits } from "../limits.ts";
import { readManagerRecording } from "../recording.ts";
import { passwordLogin, startProxmox, tokens, vlanAwareBridge } from "./stand-in.fixture.ts";
import type { StandInOutcome, StandInSpec } from "./stand-in.fixture.ts";

const { signal } = new AbortController();
const move = { vm: "100", source: hostName("pve1"), target: hostName("pve2") };
const nic = (tag: number): string => `virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=${tag}`;

async function setUp(spec: Partial<StandInSpec> = {}, login: ManagerLogin = { kind: "token", token: tokens.move }) {
  const pve = await startProxmox({
    nodes: [{ name: "pve1" }, { name: "pve2" }, { name: "pve3" }],
    vms: [
      { vmid: 100, name: "web", node: "pve1", nets: [nic(10)] },
      { vmid: 101, name: "db", node: "pve3", nets: [nic(20)] },
    ],
    ...spec,
  });
  onTestFinished(async () => await pve[Symbol.asyncDispose]());
  const time = { nowMs: 0 };
  const connector = managerConnector({ ...systemClock, nowMs: () => time.nowMs });
  const open = (access: ManagerAccess = pve.access, own = login): Manager => {
    const opened = connector.open(access, own);
    onTestFinished(async () => await opened.close());
    return opened;
  };
  const manager = open();
  return { pve, cluster: pve.cluster, connector, open, manager, migrations: migrationsOf(manager), time };
}

function migrationsOf({ migrations }: Manager): ManagerMigrations {
  if (migrations === undefined) throw new Error("Proxmox VE must offer migrations");
  return migrations;
}

async function started(migrations: ManagerMigrations, rateBps?: number): Promise<string> {
  const result = await migrations.start(move, rateBps, signal);
  if (result.kind === "refused") throw new Error(result.why);
  return result.task;
}

function gate<T>(): { readonly wait: () => Promise<T>; readonly open: (value: T) => void } {
  let open: (value: T) => void = () => undefined;
  const promise = new Promise<T>((resolve) => {
    open = resolve;
  });
  return { wait: async () => await promise, open };
}

describe("connecting", () => {
  test("recognises the product and its certificate without a login", async () => {
    const { pve, connector } = await setUp();
    expect(await connector.identify(`${pve.access.url}/#v1:0:18`, signal)).toEqual({ ...pve.access, isSigned: false });
    pve.intercept = () => ({ text: "<html>Welcome</html>" });
    await expect(connector.identify(pve.access.url, signal)).rejects.toMatchObject({ code: "manager.unrecognised" });
    await expect(connector.identify(pve.access.url.replace("https", "http"), signal)).rejects.toThrow("must use https");
  });

  test("tests the rights", async () => {
    const { pve, manager, open } = await setUp();
    const rightsOf = async (token: string) => await open(pve.access, { kind: "token", token }).test(signal);
    expect(await manager.test(signal)).toEqual({ cluster: "lab", version: "9.2.11" });
    expect((await rightsOf(`${tokens.read}\n`)).cannotMigrate?.message).toContain("VM.Migrate");
    await expect(rightsOf(tokens.none)).rejects.toMatchObject({ code: "manager.rights" });
    await expect(rightsOf(tokens.measure)).rejects.toThrow("lacks SDN.Audit");
    await expect(rightsOf("trunkline@pve!move=wrong")).rejects.toMatchObject({ code: "manager.login" });
    await expect(rightsOf("only-the-secret")).rejects.toThrow("USER@REALM!NAME=SECRET");
    await expect(open({ ...pve.access, cluster: "other" }).test(signal)).rejects.toThrow("belongs to the cluster lab");
  });

  test("reports withdrawn rights instead of an empty cluster", async () => {
    const { cluster, manager } = await setUp();
    await manager.read(signal);
    cluster.privileges.set("trunkline@pve!move", ["Sys.Audit", "SDN.Audit"]);
    await expect(manager.read(signal)).rejects.toMatchObject({ code: "manager.rights" });
    expect(await manager.locate("100", signal)).toMatchObject({ kind: "unknown" });
  });

  test("logs in again when the ticket has expired", async () => {
    const { pve, cluster, manager, migrations } = await setUp({}, passwordLogin);
    const { vms } = await manager.read(signal);
    pve.expireTickets();
    expect((await manager.read(signal)).vms).toEqual(vms);
    pve.intercept = ({ method, path }) => {
      if (method !== "POST" || !path.endsWith("/migrate")) return undefined;
      pve.intercept = undefined;
      pve.expireTickets();
      return undefined;
    };
    await started(migrations);
    expect(cluster.migrationCount).toBe(1);
    expect(pve.requests.filter(({ path }) => path === "/access/ticket")).toHaveLength(3);
  });

  test("sends nothing to a changed certificate, and continues with another node", async () => {
    const { pve, manager, open } = await setUp();
    const before = await manager.read(signal);
    const fingerprint = pve.changeCertificate("pve1");
    pve.requests.length = 0;
    await expect(open().read(signal)).rejects.toMatchObject({
      code: "manager.untrusted",
      message: expect.stringContaining(fingerprint) as unknown,
    });
    expect(pve.requests).toEqual([]);
    const after = await manager.read(signal);
    expect(after.vms).toEqual(before.vms);
    expect(after.remarks[0]?.message).toContain("has a different certificate than the pinned one");
  });

  test("uses stored peers if the first node is down or has no quorum", async () => {
    const { pve, cluster, manager, open } = await setUp();
    const { peers } = await manager.read(signal);
    cluster.node("pve1").silence = "cut-off";
    const reading = await open({ ...pve.access, peers }).read(signal);
    expect(reading.hosts.map(({ silent }) => silent === undefined)).toEqual([false, true, true]);
    await pve.setListening("pve1", false);
    expect((await open({ ...pve.access, peers }).read(signal)).hasQuorum).toBe(true);
    await expect(open().read(signal)).rejects.toMatchObject({ code: "manager.unreachable" });
  });

  test("returns to the configured address when it answers again", async () => {
    const { pve, manager, time } = await setUp();
    await manager.read(signal);
    await pve.setListening("pve1", false);
    expect((await manager.read(signal)).remarks).toHaveLength(1);
    await pve.setListening("pve1", true);
    time.nowMs += managerLimits.firstAddressMs;
    expect((await manager.read(signal)).remarks).toEqual([]);
  });

  test("refuses oversized and damaged answers, and reads again afterwards", async () => {
    const { pve, manager } = await setUp();
    const { vms } = await manager.read(signal);
    const answerWith = async (text: string) => {
      pve.intercept = ({ path }) => (path === "/cluster/resources" ? { text } : undefined);
      return await manager.read(signal);
    };
    await expect(answerWith(" ".repeat(managerLimits.answerBytes + 1))).rejects.toThrow(
      "/cluster/resources is larger than 32 MiB",
    );
    await expect(answerWith('{"data":[{"type":"qemu"')).rejects.toThrow("it is not JSON");
    await expect(answerWith('{"data":null}')).rejects.toMatchObject({ code: "manager.failed" });
    pve.intercept = undefined;
    expect((await manager.read(signal)).vms).toEqual(vms);
  });
});

describe("reading", () => {
  test("reads a configuration again only if the VM has changed, is asked for, or is due", async () => {
    const { pve, cluster, manager, time } = await setUp();
    const configsRead = async (fresh?: readonly string[]) => {
      pve.requests.length = 0;
      await manager.read(signal, fresh);
      return pve.requests
        .flatMap(({ path, params }) => (params["current"] === "1" ? [path.split("/")[4] ?? ""] : []))
        .sort();
    };
    expect(await configsRead()).toEqual(["100", "101"]);
    expect(await configsRead()).toEqual([]);
    await cluster.migrate(100, "pve2");
    expect(await configsRead()).toEqual(["100"]);
    expect(await configsRead(["101"])).toEqual(["101"]);
    cluster.vm(101).nets = [`${nic(30)},trunks=5;7-8,link_down=1`];
    time.nowMs += managerLimits.configAgeMs;
    expect((await manager.read(signal)).vms[0]?.nics).toMatchObject([
      { tag: 30, trunks: [5, 7, 8], isConnected: false, mac: "bc:24:11:00:01:00" },
    ]);
  });

  test.each(["cut-off", "hung"] as const)("keeps the VMs and the network of a node that is %s", async (silence) => {
    const { cluster, manager } = await setUp();
    const before = await manager.read(signal);
    cluster.node("pve3").silence = silence;
    const after = await manager.read(signal, ["101"]);
    expect(after.vms).toEqual(before.vms);
    expect(after.hosts[2]).toEqual({ ...before.hosts[2], silent: expect.stringContaining("pve3") as unknown });
    expect(await manager.locate("101", signal)).toMatchObject({ kind: "unknown" });
    cluster.node("pve3").silence = undefined;
    expect((await manager.read(signal)).hosts[2]?.silent).toBeUndefined();
  });

  test("marks what a node that was never read cannot show", async () => {
    const { manager } = await setUp({
      nodes: [{ name: "pve1" }, { name: "pve2", hasPendingChanges: true }, { name: "pve3", silence: "hung" }],
    });
    const { hosts, vms } = await manager.read(signal);
    expect(hosts.map(({ network }) => (network.unknown ?? network.pendingChanges) !== undefined)).toEqual([
      false,
      true,
      true,
    ]);
    expect(vms.map(({ name, nicsUnknown }) => [name, nicsUnknown !== undefined])).toEqual([
      ["db", true],
      ["web", false],
    ]);
  });

  test("gives VMs with the same name their number", async () => {
    const vms = ["web", "web", "web-100"].map((name, at) => ({ vmid: 100 + at, name, node: "pve1", nets: [] }));
    const reading = await (await setUp({ vms })).manager.read(signal);
    expect(reading.vms.map(({ name }) => name)).toEqual(["web-100", "web-100-100", "web-101"]);
  });

  test("reads rules, the balancer and running migrations", async () => {
    const end = gate<StandInOutcome>();
    const { cluster, manager } = await setUp({ carryOut: end.wait });
    cluster.settings.set("/cluster/options", { crs: { "ha-auto-rebalance": 1 } });
    cluster.settings.set("/cluster/ha/rules", [
      { rule: "home", type: "node-affinity", resources: "vm:100,ct:5", nodes: "pve1:2,pve2:1" },
      { rule: "spread", type: "resource-affinity", resources: "vm:100,vm:101", affinity: "negative", disable: 1 },
    ]);
    const foreign = cluster.migrate(101, "pve2");
    const { rules, migrations, isBalancing, vms } = await manager.read(signal);
    expect(rules).toMatchObject([
      { kind: "on", level: "must", hosts: ["pve1"] },
      { kind: "apart", isEnabled: false },
    ]);
    expect(migrations).toMatchObject([{ vm: vms[0]?.id, source: "pve3", target: "pve2", user: "root@pam" }]);
    expect(isBalancing).toBe(true);
    end.open("moved");
    await foreign;
    cluster.node("pve1").isInMaintenance = true;
    expect(await manager.read(signal)).toMatchObject({ migrations: [], rules: [{ hosts: ["pve2"] }, {}] });
  });

  test("reads the HA groups of version 8", async () => {
    const { cluster, manager } = await setUp();
    cluster.settings.delete("/cluster/ha/rules");
    cluster.settings.set("/cluster/ha/resources", [{ sid: "vm:100", group: "left" }]);
    cluster.settings.set("/cluster/ha/groups", [{ group: "left", nodes: "pve1:2,pve2", nofailback: 1 }]);
    expect(await manager.read(signal)).toMatchObject({
      remarks: [],
      rules: [{ name: "left", level: "should", hosts: ["pve1", "pve2"] }],
    });
  });

  test("records a reading without secrets, and reads the same from the recording", async () => {
    const interfaces = [
      ...vlanAwareBridge("10"),
      { iface: "wlan0", type: "eth", comments: "hunter2", options: ["wpa-psk hunter2"] },
    ];
    const { pve, cluster, connector, manager } = await setUp({
      nodes: [{ name: "pve1", interfaces }, { name: "pve2", hasPendingChanges: true }, { name: "pve3" }],
    });
    cluster.vm(100).config = { cipassword: "hunter2", description: "hunter2", args: "-netdev user,x=hunter2" };
    cluster.settings.set("/cluster/options", { http_proxy: "http://me:hunter2@proxy" });
    const text = await connector.record(pve.access, passwordLogin, signal);
    expect(text).not.toMatch(/hunter2|correct horse|PVE:|csrf/);
    const [live, replayed] = [await manager.read(signal), await readManagerRecording(text, systemClock)];
    expect(replayed?.vms).toEqual(live.vms);
    expect(replayed?.hosts.map(({ network }) => network)).toEqual(live.hosts.map(({ network }) => network));
    await expect(readManagerRecording(text.slice(0, -20), systemClock)).rejects.toThrow("is not JSON");
    expect(await readManagerRecording('{"devices":[]}', systemClock)).toBeUndefined();
  });
});

describe("migrating", () => {
  test("sends the rate in KiB/s, and reports progress from a log of several pages", async () => {
    const end = gate<StandInOutcome>();
    const limits: unknown[] = [];
    const { cluster, manager, migrations } = await setUp({
      carryOut: async ({ bwlimit, log }) => {
        limits.push(bwlimit);
        for (let line = 0; line < managerLimits.logLines; line += 1) log("xbzrle: send updates");
        log("migration active, transferred 1.5 GiB of 4.0 GiB VM-state, 100.0 MiB/s");
        return await end.wait();
      },
    });
    const task = await started(migrations, 8 * 1024 * 20_000);
    expect(limits).toEqual([20_000]);
    expect(await migrations.follow(task, signal)).toEqual({
      state: "running",
      isHaManaged: false,
      transferredBytes: 1.5 * 2 ** 30,
      totalBytes: 4 * 2 ** 30,
      rateBps: 800 * 2 ** 20,
    });
    expect(await migrations.start(move, undefined, signal)).toEqual({ kind: "refused", why: "VM is locked (migrate)" });
    end.open("moved");
    await cluster.idle();
    expect(await migrations.follow(task, signal)).toMatchObject({
      state: "ended",
      downtimeMs: 31,
      rateBps: 800 * 2 ** 20,
    });
    expect(await manager.locate("100", signal)).toEqual({ kind: "present", host: "pve2", power: "running" });
    expect(await manager.locate("999", signal)).toEqual({ kind: "absent" });
  });

  test.each([
    ["lose-answer", 1],
    ["drop", 0],
  ] as const)("never repeats a start after %s, and finds the task in a new process", async (fault, count) => {
    const { pve, cluster, manager, migrations, open } = await setUp({
      carryOut: async () => await Promise.resolve("failed"),
    });
    await manager.read(signal);
    await started(migrations);
    await cluster.idle();
    const mark = await migrations.mark(move, signal);
    await cluster.migrate(100, "pve2");
    pve.intercept = ({ method }) => (method === "POST" ? fault : undefined);
    await expect(migrations.start(move, undefined, signal)).rejects.toMatchObject({ code: "manager.unreachable" });
    expect(cluster.migrationCount).toBe(2 + count);
    expect((await migrationsOf(open()).find(move, mark, signal)) !== undefined).toBe(count === 1);
  });

  test("does not take the error of a proxy for a refusal", async () => {
    const { pve, migrations } = await setUp();
    pve.intercept = ({ method }) =>
      method === "POST" ? { status: 596, reason: "Connection timed out", body: null } : undefined;
    await expect(migrations.start(move, undefined, signal)).rejects.toThrow("Connection timed out");
  });

  test("waits for the HA manager's own task, which cannot be cancelled", async () => {
    const begin = gate<void>();
    const { cluster, migrations } = await setUp({ beforeHa: begin.wait });
    await cluster.migrate(100, "pve2");
    await cluster.migrate(100, "pve1");
    cluster.vm(100).isHaManaged = true;
    const task = await started(migrations);
    expect(await migrations.follow(task, signal)).toEqual({ state: "waiting", isHaManaged: true });
    expect(await migrations.cancel(task, signal)).toContain("HA manager");
    begin.open();
    await cluster.idle();
    expect(await migrations.follow(task, signal)).toMatchObject({ state: "ended", isHaManaged: true, downtimeMs: 31 });
  });

  test("does not say where a VM is while its source has handed it over", async () => {
    const { cluster, manager } = await setUp();
    cluster.vm(100).status = "postmigrate";
    expect(await manager.locate("100", signal)).toMatchObject({ kind: "unknown" });
  });

  test("adds to Proxmox's preconditions what they omit", async () => {
    const { pve, cluster, manager, open } = await setUp();
    const verdicts = async (own = manager) =>
      (await own.precheck(move, signal)).map(({ severity, message }) => `${severity}: ${message}`).join("\n");
    expect(await verdicts()).toMatch(/^pass/);
    expect(await verdicts(open(pve.access, { kind: "token", token: tokens.read }))).toMatch(/^unknown.*VM.Migrate/);
    cluster.vm(100).preconditions = { local_disks: [{ volid: "local:vm-100-cloudinit", cdrom: 1 }] };
    expect(await verdicts()).toMatch(/^pass/);
    cluster.vm(100).preconditions = {
      not_allowed_nodes: { pve2: { unavailable_storages: ["fast"] } },
      local_resources: ["hostpci0"],
      local_disks: [{ volid: "local:vm-100-disk-0" }],
    };
    expect(await verdicts()).toMatch(/^block.*storage fast\nblock.*hostpci0\nblock.*vm-100-disk-0/);
    cluster.vm(100).lock = "backup";
    expect(await verdicts()).toBe("block: VM is locked (backup)");
    cluster.node("pve2").isInMaintenance = true;
    expect(await verdicts()).toBe("block: pve2 is in maintenance");
    cluster.node("pve2").silence = "cut-off";
    expect(await verdicts()).toBe("block: the other nodes cannot reach pve2");
  });
});
