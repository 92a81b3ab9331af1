/**
 * The first day on hosts with the programs and defaults of RHEL and of Ubuntu, as a user with sudo. Every fix runs as it
 * is printed. The tests build on each other.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realWorld } from "@trunkline/adapters";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { CheckResult, Drill } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { until } from "./testing/faults.fixture.ts";
import { labCommands } from "./testing/lab-commands.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";

const hosts = ["kvm1", "kvm2"];
const kinds = [
  {
    like: "rhel",
    firewall: "firewall-cmd",
    startFirewall: "true",
    // NetworkManager puts its bridges into a zone that forwards. Zones of RHEL 8 do not, also after an upgrade.
    closeBridge: "firewall-cmd --permanent --remove-forward; firewall-cmd --reload",
    reload: "firewall-cmd --reload",
    storedSpanningTree: "nmcli -g bridge.stp connection show br-vm",
  },
  {
    like: "ubuntu",
    firewall: "ufw",
    startFirewall: "ufw allow 22/tcp; ufw --force enable",
    closeBridge: "true",
    reload: "ufw reload",
    storedSpanningTree: "netplan get bridges.br-vm.parameters.stp",
  },
];

describe.runIf(process.getuid?.() === 0).each(kinds)("hosts like $like", { timeout: 900_000 }, (kind) => {
  const name = `${kind.like.slice(0, 2)}${process.pid}`;
  let folder: string;
  let lab: Lab;
  const { tryOn, on, trunkline, expectIntact, failHost } = labCommands(() => lab, ["db"]);
  const sh = async (machine: string, script: string): Promise<string> => await on(machine, "sh", "-ec", script);

  async function problemsOn(target: string): Promise<readonly CheckResult[]> {
    const { stdout } = await tryOn("adm", "trunkline", "migrate", "db", "--to", target, "--dry-run", "--json");
    const { checks } = JSON.parse(stdout) as { readonly checks: readonly CheckResult[] };
    const problems = checks.filter(({ severity }) => severity !== "pass");
    console.info(
      problems.map(({ severity, rule, message, fix }) => `${severity} ${rule}: ${message}\n  ${fix}`).join("\n"),
    );
    return problems;
  }

  /** Applies the fixes of these checks. They must work at once, and after a reload of the firewall. */
  async function repair(target: string, rules: readonly string[]): Promise<void> {
    const problems = await problemsOn(target);
    const fixes = rules.map((rule) => problems.find((problem) => problem.rule === rule)?.fix ?? `no fix for ${rule}`);
    expect(fixes[0]).toContain(kind.firewall);
    for (const fix of fixes) await sh(target, fix.replace(`on ${target}: `, ""));
    for (const step of ["true", kind.reload]) {
      await sh(target, step);
      expect(
        (await problemsOn(target)).filter(({ rule, severity }) => severity !== "warn" || rules.includes(rule)),
      ).toEqual([]);
    }
  }

  async function expectOnlyOn(host: string): Promise<void> {
    await expectIntact("db");
    await until(async () => (await tryOn("adm", "ping", "-c", "1", "-W", "1", "192.168.30.61")).code === 0);
    for (const other of hosts) expect(await lab.qemuPids(other, "db")).toHaveLength(other === host ? 1 : 0);
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "trunkline-distribution-"));
    const topology = join(import.meta.dirname, "testing/two-ordinary-hosts.yaml");
    lab = await releaseLab({ name, topology, folder, hosts: { like: kind.like } });
    await sh("kvm1", "mkdir /srv/vms/other; chmod 1777 /srv/vms /srv/vms/other");
    for (const host of hosts)
      await sh(host, `${kind.startFirewall}; virsh pool-create-as other dir --target /srv/vms/other`);
    await trunkline("host", "add", ...hosts.map((host) => `admin@${host}`));
  }, labBuildMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  }, labBuildMs);

  test("the first migration works after the fixes for the ports and for spanning tree", async () => {
    await repair("kvm2", ["migration-network", "spanning-tree"]);
    expect(await sh("kvm2", kind.storedSpanningTree)).toMatch(/^(?:no|false)$/);
    await trunkline("migrate", "db", "--to", "kvm2");
    await expectOnlyOn("kvm2");
  });

  test("an evacuation is encrypted by the cluster's setting, and passes a bridge with a repaired firewall", async () => {
    await trunkline("serve", "--port", "0", "--detach");
    await trunkline("setting", "set", "migration.tls", "required");
    await sh("kvm1", `${kind.closeBridge}; sysctl net.bridge.bridge-nf-call-iptables=1`);
    await repair("kvm1", ["bridge-firewall", "migration-network", "spanning-tree"]);
    await trunkline("host", "maintenance", "enter", "kvm2");
    await expectOnlyOn("kvm1");
    const [id = ""] = /(?<="id": ?")[^"]+/.exec(await sh("adm", "trunkline migration list --json")) ?? [];
    expect(JSON.stringify(await trunkline("migration", "show", id))).toContain("the memory was encrypted with TLS");
    await trunkline("host", "maintenance", "exit", "kvm2");
  });

  test("the drill passes", async () => {
    const { stdout } = await tryOn("adm", "trunkline", "drill", "--memory", "64", "--json");
    expect(JSON.parse(stdout) as Drill).toMatchObject({ state: "passed", hosts: [{ findings: [] }, { findings: [] }] });
  });

  test("a disk moves into another folder", async () => {
    await trunkline("disk", "move", "db", "vda", "--to", "other");
    expect(await sh("kvm1", "virsh domblklist db")).toContain("/srv/vms/other/");
    await expectOnlyOn("kvm1");
  });

  test("the VM of a failed host restarts with its moved disk", async () => {
    await until(async () =>
      (await tryOn("adm", "trunkline", "vm", "definition", "db")).stdout.includes("/srv/vms/other/"),
    );
    await failHost("kvm1");
    await expectOnlyOn("kvm2");
    expect(await sh("kvm2", "virsh domblklist db")).toContain("/srv/vms/other/");
  });

  test("the user reads storage and clock, and sees a snapshot that libvirt does not report", async () => {
    const [host, never] = [hostName("kvm2"), new AbortController().signal];
    const shell = [...lab.machineCommand(host), "runuser", "-u", "admin", "--", "env", "-C", "/"];
    const entry = { name: host, uri: "qemu+unix:///system?socket=/nonexistent", shell };
    const world = realWorld({ hosts: [entry], switches: [], links: [], probes: [], services: [] });
    onTestFinished(async () => await world.close());
    const revision = async (): Promise<string | undefined> => {
      const revisions = await world.processes(host)?.vmRevisions(never);
      return revisions?.known === true ? revisions.value.get("db") : undefined;
    };
    const before = await revision();
    await sh(host, "virsh snapshot-create-as db --disk-only --no-metadata --diskspec vda,file=/srv/vms/top");
    expect(new Set([undefined, before, await revision()]).size).toBe(3);
    expect(await world.files(host)?.storageAnswers("/srv/vms/top", never, "without error")).toMatchObject({
      value: true,
    });
    expect(await world.diagnostics(host)?.clockSkewMs(never)).toMatchObject({ known: true });
  });
});
