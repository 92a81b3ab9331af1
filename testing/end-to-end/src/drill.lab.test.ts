/** The drill on healthy and on broken hosts. Each fault must be named with its host, and be gone after its repair. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { realWorld } from "@trunkline/adapters";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName, vmId } from "@trunkline/model";
import type { Drill, MoveReport } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { labCommands } from "./testing/lab-commands.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";

const name = `dr${process.pid}`;
const hosts = ["kvm1", "kvm2", "kvm3"];
const small = ["--memory", "64"];

describe.runIf(process.getuid?.() === 0)("the drill", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-drill-"));
  let lab: Lab;
  let before: readonly string[];
  const { on, trunkline, expectIntact } = labCommands(() => lab, []);
  const sh = async (machine: string, script: string): Promise<string> => await on(machine, "sh", "-ec", script);
  const start = (...words: readonly string[]) =>
    new RunningCommand(["drill", "--json", ...words], {}, lab.machineCommand("adm"));
  const drill = async (...words: readonly string[]): Promise<Drill> => (await start(...words).ended).json as Drill;

  /** The ID of a VM changes when it restarts or migrates. */
  const contents = async (): Promise<readonly string[]> =>
    await Promise.all(hosts.map(async (host) => await sh(host, "virsh list --all; ls -A /var/tmp /srv/vms")));

  async function expectUnchanged(): Promise<void> {
    await expect.poll(contents, { timeout: 60_000, interval: 1_000 }).toEqual(before);
  }

  const findingsOf = ({ hosts: rows }: Drill) =>
    rows.flatMap(({ host, findings }) => findings.map((one) => ({ host, ...one })));

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder });
    await trunkline("host", "add", ...hosts.map((host) => `root@${host}`));
    before = await contents();
  }, labBuildMs);

  afterEach(expectUnchanged, 90_000);

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true });
  });

  test("healthy hosts pass, and the report has no name or address", async () => {
    expect(await drill("--dry-run")).toMatchObject({ state: "planned", checkedVms: [expect.stringMatching(/^app/)] });
    const beganMs = performance.now();
    const result = await drill("--out", "/root/report.json");
    process.stdout.write(
      `the drill took ${Math.round((performance.now() - beganMs) / hosts.length)} ms for each host\n`,
    );
    expect([result.state, findingsOf(result)]).toEqual(["passed", []]);
    expect(result.hosts.filter(({ rateBps = 0, pauseMs }) => rateBps > 0 && pauseMs !== undefined)).toHaveLength(3);
    const report = await sh("adm", "cat /root/report.json");
    expect(JSON.parse(report)).toMatchObject({ state: "passed", hosts: [{ host: 1 }, { host: 2 }, { host: 3 }] });
    expect(report).not.toMatch(/kvm[1-3]|app\d|192\.168|10\.0\.20|root/);
    await expectIntact("app1");
  });

  test("its rates serve the first prediction", async () => {
    const { predicted, measured } = await trunkline<MoveReport>("migrate", "app2", "--to", "kvm2");
    process.stdout.write(`predicted ${predicted?.totalMs} ms, measured ${measured?.totalMs} ms\n`);
    before = await contents();
    expect(predicted?.basis).toContain("as in earlier migrations");
  });

  test.for(["SIGINT", "SIGKILL"] as const)("%s during a migration leaves nothing behind", async (signal) => {
    const running = start(...small);
    await running.says(/migrating the VM/);
    await expect.poll(async () => await sh("kvm2", "virsh list --name"), { timeout: 60_000 }).toContain("drill");
    running.signal(signal);
    const { json } = await running.ended;
    expect((json as Drill | undefined)?.state).toBe(signal === "SIGINT" ? "cancelled" : undefined);
  });

  test("a slow libvirtd survives the end of a console", async () => {
    const world = realWorld(lab.inventory());
    onTestFinished(async () => await world.close());
    const [vm, daemon] = [vmId(await sh("kvm1", "virsh domuuid app1")), lab.libvirtdPid("kvm1") ?? Number.NaN];
    for (let round = 0; round < 5; round += 1) {
      const line = await world.hypervisor(hostName("kvm1")).openConsole(vm, "serial", AbortSignal.timeout(30_000));
      process.kill(daemon, "SIGSTOP");
      line?.close();
      await sleep(300);
      process.kill(daemon, "SIGCONT");
      expect(await sh("kvm1", "timeout 20 virsh list --name")).toContain("app1");
    }
  });

  describe("with a controller", () => {
    beforeAll(async () => {
      await trunkline("serve", "--port", "0", "--detach");
      await trunkline("setting", "set", "alarms.holdMs", "0");
    }, 120_000);

    test("damaged memory of the guest is found", async () => {
      const running = start(...small);
      await running.says(/migrating the VM/);
      // The guest's memory is the only mapping of this size. The lab makes it 8 KiB smaller for old versions of QEMU.
      const damage = `import sys
for line in open(f"/proc/{sys.argv[1]}/maps"):
    first, last = (int(text, 16) for text in line.split()[0].split("-"))
    if 0 <= 64 * 2**20 - (last - first) <= 8192 and "rw" in line:
        with open(f"/proc/{sys.argv[1]}/mem", "r+b", 0) as memory:
            memory.seek(first + 32 * 2**20)
            print(memory.write(b"damage"))`;
      const [pid] = await lab.qemuPids("kvm1", await sh("kvm1", "virsh list --name | grep drill"));
      expect(await on("sw", "python3", "-c", damage, String(pid))).toBe("6");
      expect(findingsOf((await running.ended).json as Drill)).toMatchObject([{ host: "kvm1", rule: "drill.damaged" }]);
    });

    test("alarms leave its VM alone", async () => {
      expect(JSON.stringify(await trunkline("alarm", "history"))).not.toContain("trunkline-drill");
    });

    test("a closed port, a missing folder and a missing VLAN name their hosts, and are gone after the repair", async () => {
      const master = /master (\S+)/.exec(await sh("sw", "ip -o link show kvm3-vm"))?.[1] ?? "";
      await sh("kvm2", "iptables -A INPUT -p tcp --dport 49152:49215 -j REJECT");
      await sh("kvm3", "mount -t tmpfs empty /srv/vms");
      await sh("sw", "ip link set kvm3-vm nomaster");
      const result = await drill(...small);
      const findings = findingsOf(result);
      console.info(findings.map(({ host, rule, message, fix }) => `${host} ${rule}: ${message}\n  ${fix}`).join("\n"));
      const fixOf = (host: string, rule: string) => findings.find((one) => one.host === host && one.rule === rule)?.fix;
      expect(result.state).toBe("failed");
      expect(findings.filter(({ host }) => host === "kvm1")).toEqual([]);
      expect(fixOf("kvm3", "vlan-trunked")).toMatch(/eno3|kvm3-vm/);
      expect(fixOf("kvm3", "disk-reachable")).toContain("/srv/vms");

      const [, first, last] = /^open TCP ports (\d+) to (\d+)/.exec(fixOf("kvm2", "host.failed") ?? "") ?? [];
      await sh("kvm2", `iptables -I INPUT -p tcp --dport ${first}:${last} -j ACCEPT`);
      await sh("kvm3", "umount /srv/vms");
      await sh("sw", `ip link set kvm3-vm master ${master}`);
      const repaired = await drill(...small);
      expect([repaired.state, findingsOf(repaired)]).toEqual(["passed", []]);
    });
  });
});
