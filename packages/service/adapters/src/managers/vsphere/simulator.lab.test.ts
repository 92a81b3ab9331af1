/** Reads VMware's simulator, and compares all kinds of requests with VMware's SDK. Needs tools/install/vsphere.list, not root. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { emptyFabric, indexFabric, managedNicChecks, withManagedCluster } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { ManagerAccess } from "@trunkline/model";
import { describe, expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../system/system-clock.ts";
import { managerConnector } from "../connector.ts";
import { hasRecordings, outputOf, publicRecording } from "../external-files.fixture.ts";
import { readManagerRecording } from "../recording.ts";
import { simulatorLogin, startSimulator, whyNoSimulator } from "../testing/servers.ts";
import { vsphereManager } from "./manager.ts";
import { callOf } from "./recording.ts";
import { ScriptedVcenter } from "./scripted-vcenter.fixture.ts";

const { signal } = new AbortController();
const connector = managerConnector(systemClock);
if (whyNoSimulator !== undefined) process.stderr.write(`VMware's simulator: skipped, ${whyNoSimulator}\n`);

async function setUp(...flags: readonly string[]) {
  const simulator = await startSimulator(...flags);
  onTestFinished(async () => await simulator[Symbol.asyncDispose]());
  const access = await connector.identify(`${simulator.url}/ui/`, signal);
  const open = (more: Partial<ManagerAccess> = {}, password: string = simulatorLogin.password) => {
    const manager = connector.open({ ...access, ...more }, { ...simulatorLogin, password });
    onTestFinished(async () => await manager.close());
    return manager;
  };
  return { simulator, access, open };
}

describe.runIf(whyNoSimulator === undefined)("VMware's simulator", () => {
  test("the default model is read, and its changes arrive also after the session has ended", async () => {
    const { simulator, access, open } = await setUp();
    const manager = open();
    expect([access.product, (await manager.test(signal)).cluster]).toEqual(["vsphere", "DC0_C0"]);
    const { hosts, vms, remarks } = await manager.read(signal);
    expect([hosts.map(({ name }) => name), vms.length, remarks]).toEqual([
      ["DC0_C0_H0", "DC0_C0_H1", "DC0_C0_H2"],
      2,
      [],
    ]);
    const key = vms[0]?.key ?? "";
    const placeAfter = async (host: string, ...commands: readonly string[]) => {
      await simulator.run("move", key, host);
      for (const command of commands) await simulator.run(command);
      return (await manager.read(signal)).vms[0]?.host;
    };
    expect(await placeAfter("DC0_C0_H2")).toBe("DC0_C0_H2");
    expect(await placeAfter("DC0_C0_H0")).toBe("DC0_C0_H0");
    expect(await placeAfter("DC0_C0_H1", "expire")).toBe("DC0_C0_H1");
    expect(await manager.locate(key, signal)).toEqual({ kind: "present", host: "DC0_C0_H1", power: "running" });
    expect(await manager.locate("vm-9999", signal)).toEqual({ kind: "absent" });
    const move = { vm: key, source: hostName("DC0_C0_H1"), target: hostName("DC0_C0_H0") };
    expect(await manager.precheck(move, signal)).toMatchObject([{ severity: "unknown" }]);
  });

  test("a wrong password, another certificate and a missing --cluster are named", async () => {
    const { open } = await setUp("-clusters", "2");
    await expect(open({}, "wrong").test(signal)).rejects.toMatchObject({ code: "manager.login" });
    await expect(open({ fingerprint: "00".repeat(32) }).test(signal)).rejects.toMatchObject({
      code: "manager.untrusted",
    });
    await expect(open().test(signal)).rejects.toThrow("has several clusters");
    expect((await open({ cluster: "DC0_C1" }).read(signal)).vms.map(({ name }) => name)).toEqual([
      "DC0_C1_RP0_VM0",
      "DC0_C1_RP0_VM1",
    ]);
  });

  test.runIf(hasRecordings)(
    "the inventory of a real vCenter 8 is read and recorded, and NSX never passes",
    async () => {
      const folder = mkdtempSync(join(tmpdir(), "trunkline-vcenter-"));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      outputOf("tar", "-xf", publicRecording("vcenter-8.0.1.tar.xz"), "-C", folder, "--strip-components=1");
      const { access, open } = await setUp("-load", folder);
      const reading = await open().read(signal);
      const { hosts, vms, rules } = reading;
      expect([reading.version, reading.isBalancing, hosts.length, vms.length, rules.length]).toEqual([
        "8.0.1",
        true,
        1,
        7,
        3,
      ]);
      const { networks = [], uplinks, migration } = hosts[0]?.network ?? {};
      expect(networks.filter(({ unknown }) => unknown === undefined)).toMatchObject([
        { name: "vmk0-dvportgroup", vlan: 0, active: ["vmnic0"] },
      ]);
      expect([networks.length, uplinks?.[0]?.speedBps, migration?.network]).toEqual([22, 25e9, "VMOTION"]);
      const index = indexFabric(withManagedCluster(emptyFabric, reading).fabric);
      const severities = vms.map((vm) => [
        ...new Set(managedNicChecks(index, reading, vm, vm.host).map(({ severity }) => severity)),
      ]);
      expect(severities).toEqual(vms.map(() => ["unknown"]));
      const replayed = await readManagerRecording(await connector.record(access, simulatorLogin, signal), systemClock);
      expect([replayed?.vms, replayed?.hosts[0]?.network]).toEqual([vms, hosts[0]?.network]);
    },
  );

  test("all kinds of requests agree with the types of VMware's SDK", async () => {
    const vcenter = new ScriptedVcenter();
    const manager = vsphereManager(
      { product: "vsphere", url: "https://vcenter.invalid" },
      simulatorLogin,
      vcenter.connect,
      systemClock,
    );
    await manager.precheck({ vm: "vm-1", source: hostName("esx1"), target: hostName("esx2") }, signal);
    await manager.locate("vm-1", signal);
    await manager.close();
    const script = fileURLToPath(new URL("../testing/compare-requests.py", import.meta.url));
    const differences = (requests: readonly string[]): string =>
      execFileSync("/usr/bin/python3", [script], { input: requests.join("\n"), encoding: "utf8" });
    expect(differences(vcenter.requests)).toBe("");
    expect(new Set(vcenter.requests.map((body) => callOf({ body }).call))).toEqual(methodsInSource());

    const damaged = vcenter.requests.map((body) =>
      body
        .replace("runtime.host", "runtime.hots")
        .replace(/(<userName>.*<\/userName>)(<password>.*<\/password>)/, "$2$1"),
    );
    expect(differences(damaged)).toMatch(/Login lacks userName[^]*VirtualMachine has no property runtime.hots/);
  });
});

function methodsInSource(): ReadonlySet<string> {
  const folder = fileURLToPath(new URL(".", import.meta.url));
  const sources = readdirSync(folder).filter((name) => !/\.(?:test|fixture)\.ts$/.test(name));
  const text = sources.map((name) => readFileSync(join(folder, name), "utf8")).join("\n");
  return new Set(
    [...text.matchAll(/(?:\.call\(|\.create\(|method: )\s*"([A-Z][a-z]\w+)"/g)].map(([, method = ""]) => method),
  );
}
