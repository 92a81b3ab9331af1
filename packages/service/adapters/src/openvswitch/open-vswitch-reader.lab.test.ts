/** Runs the contract of all switch readers on a real Open vSwitch database. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { switchContract } from "@trunkline/contracts";
import { openVSwitchReader } from "./open-vswitch-reader.ts";

const clauses = switchContract.map(({ duty, check }) => [duty, check] as const);
const { signal } = new AbortController();
const run = (program: string, ...args: readonly string[]): void => {
  execFileSync(program, args, { stdio: "pipe" });
};

const schema = "/usr/share/openvswitch/vswitch.ovsschema";
const hasDatabase = spawnSync("ovsdb-server", ["--version"]).status === 0 && existsSync(schema);

describe.skipIf(!hasDatabase)(`an Open vSwitch${hasDatabase ? "" : ", skipped: it is not installed"}`, () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-ovsdb-"));
  const [file, socket] = [join(folder, "conf.db"), join(folder, "db.sock")];
  let server: ChildProcess | undefined;
  const start = async (): Promise<void> => {
    server = spawn("ovsdb-server", [file, `--remote=punix:${socket}`, `--unixctl=${join(folder, "ctl")}`], {
      stdio: "ignore",
    });
    await vi.waitUntil(() => existsSync(socket), 60_000);
  };
  const stop = async (): Promise<void> => {
    if (server === undefined) return;
    const exited = once(server, "exit");
    server.kill();
    await exited;
    server = undefined;
  };
  const vsctl = (...args: readonly string[]): void => {
    run("ovs-vsctl", `--db=unix:${socket}`, "--no-wait", ...args);
  };
  beforeAll(async () => {
    run("ovsdb-tool", "create", file, schema);
    await start();
    vsctl("init");
    vsctl("add-br", "br0");
    vsctl("add-port", "br0", "p1", "tag=10");
    vsctl("add-port", "br0", "p2", "vlan_mode=native-tagged", "tag=20", "trunks=30");
    vsctl("add-bond", "br0", "bond0", "p3", "p4", "trunks=30");
  });
  afterAll(async () => {
    await stop();
    rmSync(folder, { recursive: true });
  });

  it.each(clauses)("%s", async (_, check) => {
    const harness = { reader: openVSwitchReader(`unix:${socket}`), secrets: [], silence: stop, restore: start };
    await expect(check(harness)).resolves.toBeUndefined();
  });

  it("reports VLANs and LAGs as configured", async () => {
    const { reading } = await openVSwitchReader(`unix:${socket}`).read(signal);
    expect(reading.vlans).toEqual([
      { id: 10, name: "", tagged: [], untagged: ["p1"] },
      { id: 20, name: "", tagged: ["p2"], untagged: [] },
      { id: 30, name: "", tagged: expect.arrayContaining(["p2", "bond0"]), untagged: [] },
    ]);
    expect(reading.ports.flatMap(({ name, lag }) => (lag === "bond0" ? [name] : [])).toSorted()).toEqual(["p3", "p4"]);
  });
});
