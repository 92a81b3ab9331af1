import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { verdictOf } from "@trunkline/report";
import type { FabricReport } from "@trunkline/report";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createReport } from "./create-report.ts";
import type { ReportOptions } from "./create-report.ts";

const example = fileURLToPath(new URL("../../../../../examples/two-sites/", import.meta.url));
let folder = "";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-report-"));
  for (const part of ["switches", "rvtools"]) cpSync(join(example, part), join(folder, part), { recursive: true });
});

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const edit = (name: string, change: (text: string) => string): string =>
  write(name, change(readFileSync(join(folder, name), "utf8")));

async function run(options: Partial<ReportOptions> = {}, paths: readonly string[] = [folder]) {
  const printed = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    vi.spyOn(process[stream], "write").mockImplementation((text) => {
      printed[stream] += String(text);
      return true;
    });
  const out = join(folder, "report.html");
  await createReport(paths, { json: true, failOn: "block", out, ...options });
  const report = JSON.parse(printed.stdout) as FabricReport;
  return { ...printed, report, page: readFileSync(out, "utf8"), exitCode: process.exitCode };
}

test("the report of the example starts with the VLAN on half of a vPC, with its line and its commands", async () => {
  const { report, page, exitCode } = await run();
  const [first, ...others] = report.problems;
  expect(first).toMatchObject({ severity: "block", certainty: "yes", causes: [{ device: "west-agg2" }] });
  expect(first?.commands.join("\n")).toMatch(/interface port-channel20\n\s+switchport trunk allowed vlan add 20/);
  const { file = "", line = 0 } = first?.places[0] ?? {};
  expect(readFileSync(file, "utf8").split("\n")[line - 1]).toBe("  switchport trunk allowed vlan 10,30,50");
  expect(page).toContain(`west-agg2.cfg:${line}`);
  expect(others.filter(({ severity }) => severity === "block")).toEqual([]);
  expect(exitCode).toBe(1);
});

test("the report of the example has the restricted VMs, the trombone, the full interconnect and the unused VLAN", async () => {
  const { clusters, trombones, evacuations, sprawl, unchecked } = (await run()).report;
  expect(clusters[0]?.cutOff).toContainEqual(
    expect.objectContaining({ vms: ["archive", "files"], hosts: ["esx2", "esx4"] }),
  );
  expect(clusters[0]?.cutOff).toContainEqual(expect.objectContaining({ vms: ["erp", "sql2"], cutOffNow: ["sql2"] }));
  expect(trombones).toMatchObject([
    { site: "west", routerSite: "east", vlans: [10], vmsNow: ["files", "shop", "web3"] },
  ]);
  const links = evacuations.simulated.flatMap((evacuation) => evacuation.links);
  expect(links).toContainEqual(expect.objectContaining({ isBetweenSites: true, peakUtilisation: 1 }));
  expect(sprawl).toContainEqual(expect.objectContaining({ device: "east-agg1", port: "Ethernet1/1", unused: 1 }));
  expect(new Set(sprawl.map(({ unusedVlans }) => unusedVlans))).toEqual(new Set(["40"]));
  expect(unchecked.find(({ kind }) => kind === "switch-cables")?.template).toContain("east-agg1,Ethernet1/10");
});

test("the size of an evacuation counts only the VMs that its duration covers", async () => {
  const network = `
    defaults: { capacity: 10G }
    segments: [{ name: web, vlan: 10 }, { name: db, vlan: 20 }, { name: moves, vlan: 30, subnets: 10.0.30.0/24 }]
    devices:
      - { name: sw, kind: switch, ports: [{ name: p1, trunk: all }, { name: p2, trunk: [web, moves] }] }
      - { name: h1, kind: host, ports: [{ name: up, trunk: all }], migration: { segment: moves, address: 10.0.30.1 } }
      - { name: h2, kind: host, ports: [{ name: up, trunk: all }], migration: { segment: moves, address: 10.0.30.2 } }
    links: [{ a: h1/up, b: sw/p1 }, { a: h2/up, b: sw/p2 }]
    clusters: [{ name: prod, hosts: [h1, h2] }]
    endpoints:
      - { name: web1, device: h1, memoryMiB: 2048, nics: [{ segment: web }] }
      - { name: db1, device: h1, memoryMiB: 8192, nics: [{ segment: db }] }
      - { name: client, kind: server, device: sw, nics: [{ segment: web }, { segment: db }] }`;
  const { report, page } = await run({}, [write("network.yaml", network.replaceAll(/^ {4}/gm, ""))]);
  expect(report.evacuations.simulated).toMatchObject([
    { vms: 2, memoryMiB: 10_240, moved: { vms: 1, memoryMiB: 2048 }, leftOut: [{ vms: ["db1"] }] },
  ]);
  expect(page).toContain("1 of 2 VMs, 2 GiB");
});

test("the exit code follows --fail-on, and a second run replaces the report without reading it", async () => {
  edit("switches/west-agg2.cfg", (text) => text.replaceAll("vlan 10,30,50", "vlan 10,20,30,50"));
  expect((await run()).exitCode).toBe(0);
  const { exitCode, report } = await run({ failOn: "warn" });
  expect(exitCode).toBe(1);
  expect(report.files.filter(({ kind }) => kind === "unused")).toEqual([]);
  expect((await run({ failOn: "never" })).exitCode).toBe(0);
});

test("--out does not replace a file that is no report", async () => {
  const out = write("notes.html", "mine");
  await expect(run({ out })).rejects.toThrow("is not an earlier report");
  expect(readFileSync(out, "utf8")).toBe("mine");
});

test("names with HTML stay text", async () => {
  const name = "<script>alert('x')</script><img src=x>";
  for (const sheet of ["vInfo", "vNetwork", "vHost", "vPort"])
    edit(`rvtools/${sheet}.csv`, (text) => text.replaceAll(/sql2|Production|Backup/g, `$&${name}`));
  edit("switches/east-agg1.cfg", (text) => text.replace("description firewall", `description "><b>${name}`));
  edit("switches/sites.csv", (text) => text.replaceAll(",west", ",<script>"));
  write("<script>.txt", "hello");
  const { page } = await run();
  expect(page).not.toMatch(/<script|<img|"><b>&/);
  expect(page).toContain("sql2&#60;script&#62;");
  expect(page).toContain("&#60;script&#62;.txt");
});

test("no secret reaches the page, the JSON or a message", async () => {
  edit("switches/east-agg1.cfg", (text) =>
    text
      .replace(
        "feature hsrp",
        "feature hsrp\nusername admin password 5 SECRET1\nsnmp-server community SECRET2 group network-admin",
      )
      .replace("    preempt", "    preempt\n    authentication md5 key-string SECRET3")
      .replace("  description firewall", "  description firewall\n  switchport vlan SECRET4 unheard-of"),
  );
  write("router.db", "east-agg1:nxos:admin:SECRET5\n");
  write("testbed.yaml", "devices:\n  east-agg1:\n    password: SECRET6\n");
  const { page, stdout, stderr } = await run();
  expect(page + stdout + stderr).not.toContain("SECRET");
});

test("a JSON document with sorted keys is read", async () => {
  const path = write("more.json", JSON.stringify({ devices: [{ kind: "switch", name: "spare" }] }));
  const { page } = await run({}, [path]);
  expect(page).toContain("spare");
});

test("every file that was not used is named", async () => {
  const names = [
    write("notes.txt", "call the provider"),
    write("plan.xlsx", "PK\u0003\u0004"),
    write("testbed.yaml", "devices: 3\n"),
  ];
  rmSync(join(folder, "rvtools"), { recursive: true });
  const { report, stderr, page } = await run();
  expect(report.files.filter(({ kind }) => kind === "unused").map(({ name }) => name)).toEqual(names);
  for (const name of names)
    expect([stderr, page]).toEqual([expect.stringContaining(name), expect.stringContaining(name)]);
  await expect(run({}, names.slice(0, 1))).rejects.toThrow("notes.txt could not be used");
});

test("an export without switches gives no critical problem and no working cell", async () => {
  const { report, page } = await run({}, [join(folder, "rvtools")]);
  expect(report.problems.filter(({ severity }) => severity === "block")).toEqual([]);
  expect(report.clusters.flatMap(({ rows }) => rows.flatMap(({ cells }) => cells))).not.toContainEqual({ state: "ok" });
  expect(report.unchecked.map(({ kind }) => kind)).toContain("switches");
  expect(page).not.toContain('class="verdict ok"');
});

test("without the cables of the hosts, the missing VLANs are possible problems, and only VLAN 40 counts as unused", async () => {
  for (const name of ["east-agg1", "east-agg2", "west-agg1", "west-agg2"])
    edit(`switches/${name}.cfg`, (text) => text.replaceAll(/ {2}description esx.*\n/g, ""));
  const { report, page, exitCode } = await run();
  expect(report.problems).toContainEqual(expect.objectContaining({ rule: "cluster-vlans", certainty: "unknown" }));
  expect(page).toContain("A VLAN of a cluster may be missing");
  expect(report.sprawl.filter(({ unusedVlans }) => unusedVlans !== "40")).toEqual([]);
  expect(exitCode).toBe(0);
});

test("a recording of a manager gives its findings, and names the NICs that are not understood", async () => {
  const nodes = ["pve1", "pve2"];
  const bridge = (vids: string) => [
    { iface: "eno1", type: "eth", active: 1 },
    { iface: "vmbr0", type: "bridge", active: 1, bridge_ports: "eno1", bridge_vlan_aware: 1, bridge_vids: vids },
  ];
  const answers = {
    "/cluster/status": nodes.map((name) => ({ type: "node", name, online: 1 })),
    "/cluster/resources": [{ type: "qemu", vmid: 100, name: "db", node: "pve1", status: "running", maxmem: 2 ** 30 }],
    "/nodes/pve1/network": bridge("10 20"),
    "/nodes/pve2/network": bridge("10"),
    "/nodes/pve1/qemu/100/config": { net0: "virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=20", net1: "bridge=overlay" },
  };
  const lines = Object.entries(answers).map(([path, data]) =>
    JSON.stringify({ method: "GET", path, status: 200, body: { data } }),
  );
  const { report, page } = await run({}, [write("cluster.jsonl", lines.join("\n"))]);
  expect(report.files).toMatchObject([{ kind: "manager" }]);
  expect(report.problems.flatMap(({ commands }) => commands).join("\n")).toContain("bridge-vids 10 20");
  expect(report.unchecked.find(({ kind }) => kind === "vm-networks")?.items).toMatchObject([{ name: "db/net1" }]);
  expect(page).toContain("Recordings of managers");
  await expect(run({}, [write("cut.jsonl", lines.join("\n").slice(0, -9))])).rejects.toThrow("line 5 of the recording");
});

test("unread lines are counted in the headline, grouped by command, and can be accepted", async () => {
  const paths = [join(folder, "switches"), join(folder, "rvtools")];
  const healthy = await run({}, paths);
  for (const name of ["east-agg1", "east-agg2"])
    edit(`switches/${name}.cfg`, (text) =>
      text.replaceAll(/ {2}description esx.*\n/g, "$&  ip verify source SECRET\n"),
    );
  const open = await run({}, paths);
  expect(verdictOf(open.report).cells.unknown).toBeGreaterThan(verdictOf(healthy.report).cells.unknown);
  expect(verdictOf(open.report).headline).toContain(`${verdictOf(open.report).cells.unknown} unknown`);
  expect(open.report.unreadCommands).toMatchObject([
    { command: "ip verify", isAccepted: false, devices: ["east-agg1", "east-agg2"] },
  ]);
  const accepted = await run({ accept: ["ip verify", "ip"] }, paths);
  expect(accepted.report.clusters).toEqual(healthy.report.clusters);
  expect(accepted.report.unreadCommands).toMatchObject([{ command: "ip verify", isAccepted: true }]);
  expect(accepted.page).toMatch(/Accepted lines.*<code>ip verify</s);
  expect(accepted.stderr).toContain('no unread line has the command "ip"');
  expect(open.page + open.stdout).not.toContain("SECRET");
});
