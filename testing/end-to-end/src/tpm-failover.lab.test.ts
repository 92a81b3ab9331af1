/** A real host loses its power with the only TPM state of a VM. The restarted VM can read what it has sealed. */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FailingHosts } from "./testing/failing-hosts.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { guestTpm } from "./testing/guest-tpm.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const vm = "5d0c1f0e-7c57-4b0b-9d6a-3a6f1f1b7e11";
const xml = `<domain type='qemu'><name>vault</name><uuid>${vm}</uuid><memory unit='MiB'>64</memory>
<os><type arch='x86_64' machine='q35'>hvm</type></os>
<devices><tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm></devices></domain>`;

describe.skipIf(!isRoot)("a failed host with a TPM", { timeout: 600_000 }, () => {
  let failing: FailingHosts;

  function onHost(host: string, script: string): string {
    const [file, ...args] = [...failing.lab.machineCommand(host), "sh", "-c", script];
    return execFileSync(file, args, { input: xml, encoding: "utf8" }).trim();
  }

  beforeAll(async () => {
    failing = await FailingHosts.up(`tpm${process.pid}`);
  });

  afterAll(async () => {
    await failing.down();
  });

  test("a secret that was sealed a minute before the power cut can be read after the restart", async () => {
    const { lab, service } = failing;
    const plan = async () => await service.client.call("failover.show", service.host("h2"), service.asked());
    onHost("h2", "cat > /run/vault.xml && virsh define /run/vault.xml && virsh start vault");
    let last = await plan();
    await until(
      async () => {
        last = await plan();
        return last.restarts.some(({ name, held }) => name === "vault" && held === null);
      },
      () => JSON.stringify(last),
    );

    const secret = randomUUID();
    await (await guestTpm(lab, "h2", "vault")).seal(secret);
    const hasState = (host: string): boolean => onHost(host, `find /var/lib/libvirt -path '*/swtpm/${vm}'`) !== "";
    expect(FailingHosts.hosts.filter(hasState)).toEqual(["h2"]);
    await sleep(60_000);
    await failing.cutPower("h2");

    let status = await failing.status();
    await until(
      async () => {
        status = await failing.status();
        return status.vms.some(({ name, phase }) => name === "vault" && phase === "running");
      },
      () => JSON.stringify(status),
    );
    const [target = ""] = await failing.copiesOf("vault");
    expect(await virsh(lab, target, "domstate", "vault")).toBe("running");
    expect(await (await guestTpm(lab, target, "vault")).unseal()).toBe(secret);
  });
});
