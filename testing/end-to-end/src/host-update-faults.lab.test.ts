/** Faults during the update of a container with real apt and systemd, and one VM. */
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { Containers, containerTestMs, longPoll } from "./testing/containers.fixture.ts";

const hosts = new Containers(`upf${process.pid}`);
const spare = `<domain type="qemu"><name>spare</name><memory unit="MiB">32</memory>
  <os><type arch="x86_64" machine="pc">hvm</type></os></domain>`;
/** The postinst notes each of its runs, and waits until the test lets it end. */
const postinst = `echo install >>/var/log/events
for _ in $(seq 1500); do [ -e /run/go ] || sleep 1; done
touch /run/reboot-required`;

describe.runIf(process.getuid?.() === 0)("the update of a host", { timeout: containerTestMs }, () => {
  /** The host that has the VM when the test begins. */
  let host: string;
  let version = 2;

  const on = async (script: string): Promise<string> => await hosts.lab.on(host, script);
  const events = async (): Promise<readonly string[]> => (await on("cat /var/log/events")).split("\n");
  const installs = async (): Promise<void> => await expect.poll(events, longPoll).toContain("install");

  async function begin(files: Readonly<Record<string, string>> = {}): Promise<void> {
    version += 1;
    await hosts.lab.offer([{ name: "site-agent", version: String(version), postinst, files }]);
    await hosts.succeeds("host", "update", "run", host, "--no-wait");
  }

  /** Checks that the host has failed, and that its VM runs on the other host. @returns the reason. */
  async function failure(): Promise<string | null | undefined> {
    const run = await hosts.rest();
    expect([run?.state, run?.hosts[0]?.phase]).toEqual(["stopped", "failed"]);
    expect(await hosts.vmsOn(host === "ct1" ? "ct2" : "ct1")).toBe("vm1");
    return run?.why;
  }

  async function takeBack(): Promise<void> {
    await on("touch /run/go");
    await expect.poll(async () => await on("dpkg --configure -a; rm -f /run/reboot-required"), longPoll).toBeDefined();
    await hosts.succeeds("host", "maintenance", "exit", host);
  }

  async function reset(): Promise<void> {
    const bootId = await hosts.bootIdOf(host);
    await hosts.lab.reset(host);
    await rebootsFrom(bootId);
  }

  async function rebootsFrom(bootId: string): Promise<void> {
    await expect.poll(async () => await hosts.bootIdOf(host), longPoll).not.toBe(bootId);
  }

  beforeAll(async () => {
    await hosts.up({ installMs: 180_000, bootMs: 180_000, checkMs: 120_000 });
    const unit = String.raw`[Service]\nExecStart=sh -c "echo boot >>/var/log/events"\n[Install]\nWantedBy=multi-user.target\n`;
    for (const one of ["ct1", "ct2"])
      await hosts.lab.on(one, `printf '${unit}' >/etc/systemd/system/note-boot.service; systemctl enable note-boot`);
  }, containerTestMs);

  beforeEach(async () => {
    await vi.waitUntil(async () => await hosts.areReady(), longPoll);
    host = (await hosts.vmsOn("ct1")) === "vm1" ? "ct1" : "ct2";
    await on("rm -f /run/go; : >/var/log/events");
  }, containerTestMs);

  afterAll(async () => {
    await hosts.down();
  }, containerTestMs);

  test("installs and reboots once if the controller is killed in each phase", async () => {
    const bootId = await hosts.bootIdOf(host);
    await begin();
    for (const phase of ["preparing", "emptying", "installing", "rebooting", "checking", "returning"] as const) {
      await hosts.reaches(phase);
      if (phase === "installing") await installs();
      if (phase === "rebooting") await rebootsFrom(bootId);
      await hosts.kill();
      if (phase === "installing") await on("touch /run/go");
      await hosts.start();
    }
    expect(await hosts.rest()).toMatchObject({ state: "completed" });
    expect([await events(), await hosts.vmsOn(host)]).toEqual([["install", "boot"], "vm1"]);
  });

  test("fails with the end of the log if the installation hangs", async () => {
    await begin();
    expect(await failure()).toMatch(/still running: .*Setting up site-agent/);
    await takeBack();
  });

  test("fails if the host loses power during the installation, and continue finds the half installed package", async () => {
    await begin();
    await installs();
    await reset();
    expect(await failure()).toContain("restarted during the installation");
    await hosts.succeeds("host", "update", "continue", "--no-wait");
    expect(await failure()).toContain("half installed (site-agent)");
    expect(await events()).toEqual(["install", "boot"]);
    await takeBack();
  });

  test("pauses instead of rebooting if somebody starts a VM with virsh during the installation", async () => {
    await begin();
    await installs();
    await on(`echo '${spare}' >/run/spare.xml; virsh create /run/spare.xml; touch /run/go`);
    expect(await hosts.rest()).toMatchObject({ state: "paused", why: expect.stringContaining("spare") });
    expect([await events(), await hosts.vmsOn(host)]).toEqual([["install"], "spare"]);
    await on("virsh destroy spare");
    await hosts.succeeds("host", "update", "stop");
    await takeBack();
  });

  test("shows why a host refuses to reboot, and keeps it closed until it has rebooted", async () => {
    await on("touch /run/go; systemctl mask --runtime reboot.target");
    await begin();
    expect(await failure()).toMatch(new RegExp(`has not rebooted: could not reboot ${host}: .`));
    await expect(takeBack()).rejects.toThrow("may still do so");
    await reset();
    await takeBack();
  });

  test("fails if the host returns with its old kernel, a smaller MTU and without a pool", async () => {
    // A pool without a stored definition is gone after the reboot. A container always has the kernel of the machine.
    await on(
      "touch /run/go; virsh pool-create-as scratch dir --target /srv; echo '  mtu 1400' >>/etc/network/interfaces",
    );
    await begin({ "/boot/vmlinuz-99.0.0-1-amd64": "" });
    const why = await failure();
    for (const loss of ["is installed", "br-vm has an MTU of 1400 instead of 1500", "storage pools missing: scratch"])
      expect(why).toContain(loss);
  });
});
