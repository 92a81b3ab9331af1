import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { LabError } from "../lab-error.ts";
import { identify } from "../process/identity.ts";
import { labFolder } from "./lab-folder.ts";
import { withLock } from "./lock.ts";
import { StateFile } from "./state-file.ts";

let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "trunkline-state-"));
});
afterEach(() => rmSync(root, { recursive: true }));

const content = { name: "demo", topology: "two-hosts", topologyText: "…", namespaces: ["tl-demo-h1"], folders: ["/l"] };

describe("the state file", () => {
  test("can be read by another process", () => {
    const written = StateFile.create(join(root, "demo"), content);
    written.recordProcess("h1", "keeper", { pid: 11, startTime: "100" });
    written.recordProcess("h1", "keeper", { pid: 12, startTime: "200" });
    written.recordProcess("h2", "keeper", { pid: 13, startTime: "300" });
    written.update({ acceleration: "tcg" });
    const read = StateFile.open(join(root, "demo"));
    expect(read?.state).toEqual(written.state);
    expect(read?.process("h1", "keeper")?.pid).toBe(12);
    expect(read?.state.processes).toHaveLength(2);
    read?.forgetProcess("h1", "keeper");
    expect(StateFile.open(join(root, "demo"))?.process("h1", "keeper")).toBeUndefined();
  });

  test("keeps changes of another process", () => {
    const mine = StateFile.create(join(root, "demo"), content);
    const other = StateFile.open(join(root, "demo"));
    other?.recordProcess("h1", "keeper", { pid: 11, startTime: "100" });
    mine.recordProcess("h2", "keeper", { pid: 12, startTime: "200" });
    expect(other?.state.processes.map(({ pid }) => pid)).toEqual([11, 12]);
  });

  test("loses no process while hosts start and stop in parallel", async () => {
    StateFile.create(join(root, "demo"), content);
    const hosts = ["h1", "h2", "h3", "h4"];
    const program = `import { StateFile } from ${JSON.stringify(join(import.meta.dirname, "state-file.ts"))};
      const [, folder, host] = process.argv;
      const state = StateFile.open(folder);
      for (let pid = 1; pid <= 200; pid += 1) {
        state.recordProcess(host, "libvirtd", { pid, startTime: "1" });
        if (pid < 200) state.forgetProcess(host, "libvirtd");
      }`;
    const call = promisify(execFile);
    const line = ["--conditions=source", "--input-type=module", "-e", program];
    await Promise.all(hosts.map(async (host) => await call(process.execPath, [...line, join(root, "demo"), host])));
    const { processes } = StateFile.open(join(root, "demo"))?.state ?? {};
    expect(processes?.map(({ node, pid }) => [node, pid])).toEqual(hosts.map((host) => [host, 200]));
  });

  test("is not created again after the lab was removed", () => {
    const state = StateFile.create(join(root, "demo"), content);
    rmSync(join(root, "demo"), { recursive: true });
    expect(() => state.recordProcess("h1", "keeper", { pid: 11, startTime: "100" })).toThrow(LabError);
    expect(existsSync(join(root, "demo"))).toBe(false);
  });

  test("supports process records of older versions", () => {
    const state = StateFile.create(join(root, "demo"), content);
    state.update({ processes: [{ node: "h1", role: "keeper", pid: 11, startTime: "100" }] });
    expect(state.process("h1", "keeper")?.pid).toBe(11);
    state.recordProcess("h1", "keeper", { pid: 12, startTime: "200" });
    expect(state.state.processes.map(({ pid }) => pid)).toEqual([12]);
  });

  test("is readable only for root, like its folder, which contains libvirt's socket", () => {
    StateFile.create(join(root, "demo"), content);
    expect(statSync(join(root, "demo")).mode & 0o777).toBe(0o700);
    expect(statSync(join(root, "demo/state.json")).mode & 0o777).toBe(0o600);
  });

  test("is absent when nothing was built", () => {
    expect(StateFile.open(join(root, "demo"))).toBeUndefined();
  });

  test.each(["", "{", "null", '{"version":2}', '{"version":1,"name":"demo","processes":[{"pid":-1}]}'])(
    "is rejected if it is damaged: %j",
    (text) => {
      StateFile.create(join(root, "demo"), content);
      writeFileSync(join(root, "demo/state.json"), text);
      expect(() => StateFile.open(join(root, "demo"))).toThrow(LabError);
    },
  );
});

describe("the lock of a lab", () => {
  const lock = () => join(root, "demo.lock");

  test("has one owner at a time, and is released after failures", async () => {
    const order: string[] = [];
    await expect(
      withLock(join(root, "demo"), async () => {
        await expect(withLock(join(root, "demo"), async () => order.push("second"))).rejects.toThrow(/process \d+/);
        order.push("first");
        throw new Error("the work failed");
      }),
    ).rejects.toThrow("the work failed");
    expect(order).toEqual(["first"]);
    expect(readdirSync(root)).toEqual([]);
  });

  test("of a dead owner is free, even if another process has its PID", async () => {
    writeFileSync(lock(), JSON.stringify({ pid: process.pid, startTime: "1" }));
    expect(identify(process.pid)?.startTime).not.toBe("1");
    await withLock(join(root, "demo"), async () => expect(existsSync(lock())).toBe(true));
    expect(existsSync(lock())).toBe(false);
  });
});

test.each(["", "Demo", "../demo", "a/b", "9lives", "a".repeat(32)])("rejects the lab name %j", (name) => {
  expect(() => labFolder(root, name)).toThrow(LabError);
});

test("rejects a root folder that is hidden in hosts, and resolves a relative one", () => {
  expect(() => labFolder("/var/run/labs", "demo")).toThrow(/cannot contain labs/);
  expect(() => labFolder("/etc/../run", "demo")).toThrow(/cannot contain labs/);
  expect(labFolder("/running", "demo")).toBe("/running/demo");
  expect(labFolder("labs", "demo")).toBe(join(process.cwd(), "labs/demo"));
});
