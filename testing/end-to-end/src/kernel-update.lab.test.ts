/** `trunkline host update run` on a complete host with systemd: a real kernel update through apt and GRUB, and a reboot. */
import type { HostUpdates, UpdateRun } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CompleteHosts, completeHostsMs } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";

describe.runIf(process.getuid?.() === 0)("a kernel update", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  let admin: Administrator;
  const onHost = async (script: string): Promise<string> => await hosts.lab.on("kvm3", script);
  const bootId = async (): Promise<string> => await onHost("cat /proc/sys/kernel/random/boot_id");

  async function update(command: string): Promise<{ readonly exitCode: number | null; readonly run: UpdateRun }> {
    const { exitCode, json, stdout, stderr } = await admin.tries("host", "update", command, "--json");
    const { run } = (json ?? {}) as { run?: UpdateRun };
    if (run === undefined) throw new Error(`${stdout}${stderr}`);
    return { exitCode, run };
  }

  beforeAll(async () => {
    await hosts.up("complete-systemd");
    admin = hosts.newAdministrator();
    await admin.addHosts();
    await admin.startController();
  }, completeHostsMs);

  afterAll(async () => await hosts.down());

  test("boots the new kernel, and fails the host if a VLAN was lost in the reboot", async () => {
    const { json } = await admin.runs("host", "update", "check", "--json");
    const waiting = (json as { hosts: HostUpdates[] }).hosts.flatMap(({ updates }) => updates.map(({ name }) => name));
    expect(waiting).toContain("linux-image-cloud-amd64");
    const oldKernel = await onHost("uname -r");
    await onHost("sed -i '/vid 110/d' /etc/network/interfaces");

    const { exitCode, run } = await update("run");

    expect(run.hosts.map(({ phase, why }) => `${phase}: ${why ?? ""}`).join("\n")).toMatch(/^failed: .*VLAN.* 110/);
    expect([exitCode, run.state]).toEqual([1, "stopped"]);
    const newKernel = await onHost("uname -r");
    expect(newKernel).not.toBe(oldKernel);
    expect(await onHost(`dpkg --audit; dpkg-query --show --showformat '\${Status}' linux-image-${newKernel}`)).toBe(
      "install ok installed",
    );
    expect(await onHost("bridge vlan show dev bond0")).not.toContain("110");
  });

  test("is completed without another reboot when the VLAN is back", async () => {
    const before = await bootId();
    await onHost("bridge vlan add vid 110 dev bond0");
    const { exitCode, run } = await update("continue");
    expect(run).toMatchObject({ state: "completed", hosts: [{ phase: "done" }] });
    expect([exitCode, await bootId()]).toEqual([0, before]);
  });
});
