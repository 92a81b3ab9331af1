/** Alarms on their objects, their history, and the settings that need no restart, on a simulated cluster. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-daily-"));

async function output(line: string): Promise<string> {
  const { stdout, stderr } = await new RunningCommand([...line.split(" "), "--state", join(folder, "simulated")]).ended;
  return stdout + stderr;
}

const eventually = (line: string) => expect.poll(async () => await output(line), { interval: 2_000, timeout: 200_000 });

beforeAll(async () => {
  const config = join(folder, "trunkline.yaml");
  writeFileSync(config, "alarms: { intervalMs: 5s }\n");
  await new RunningCommand(["serve", "--simulated", "--detach", "--port", "0", "--config", config, "--state", folder])
    .ended;
});
afterAll(async () => {
  await output("serve --stop");
  rmSync(folder, { recursive: true, force: true });
});

it("a network fault appears on the VM that it cuts off and on its host, but not on another VM of this host", async () => {
  await eventually("vm show build-02").toMatch(/^critical alarm: .*build-02/m);
  expect(await output("host show barbara")).toMatch(/^critical alarm: /m);
  const healthy = await output("vm show vpn");
  expect(healthy).not.toContain("critical alarm");
  expect(healthy).toMatch(/^Trombone: Warning: .*trombone/m);
  expect(await output("vm show web-01")).toMatch(/^Trombone: OK/m);
});

it("a new webhook gets alarms at once, its failure is an alarm, and its path stays secret", async () => {
  let status = 500;
  const server = createServer((request, response) => response.writeHead(status).end(request.url));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  expect(await output("setting set alarms.holdMs 1s")).toContain("is 1s (stored as 1000)");
  await output(`alarm webhook http://127.0.0.1:${(server.address() as AddressInfo).port}/hidden-path`);
  await eventually("alarm history").toMatch(/raised .*could not be sent by webhook/);
  status = 200;
  await eventually("alarm history").toMatch(/ended after .*could not be sent by webhook/);
  for (const line of ["alarm history", "task list", "audit list"])
    expect(await output(`${line} --json`)).not.toContain("hidden-path");
  expect(await output("alarm webhook --off")).toContain("no webhook");
});

it("the tasks and events of a VM have its alarms", async () => {
  await eventually("task list --about build-02").toContain("Alarm raised");
  expect(await output("task list --about vpn")).not.toContain("Alarm raised");
});

it("recommendations use the saved threshold, unless the command names another", async () => {
  await output("setting set balance.threshold 2");
  expect(await output("balance")).toContain("at threshold 2;");
  expect(await output("balance --threshold 1")).toContain("at threshold 1\n");
});

it("the dry run of an update names a window that is closed", async () => {
  const dryRun = "host update run ada --dry-run";
  expect(await output(dryRun)).not.toContain("would wait");
  const day = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3).toLowerCase();
  await output(`setting set updates.hours [${day}]`);
  expect(await output(dryRun)).toContain(`the run would wait: hosts are updated only at ${day} (UTC)`);
});

it("a refused migration is also refused in the list of tasks", async () => {
  expect(await output("migrate build-01 --to barbara --json")).toContain('"refused"');
  await eventually("task list --about build-01").toMatch(/Migrate .* refused +From/);
});

it("a restart plan sums up the warnings about network paths", async () => {
  const [brief, verbose] = [await output("failover explain grace"), await output("failover explain grace --verbose")];
  expect(brief).toContain("a worse network path");
  expect(verbose.split("\n").length).toBeGreaterThan(brief.split("\n").length);
  expect(verbose).not.toContain("in the same batch");
});

it("the checklist does not call standby ready before a host has woken", async () => {
  await output("setting set power.automation automatic");
  expect(await output("automation checklist")).toMatch(/^Automatic standby: Warning.*wake-up test/m);
  await output("setting reset power.automation");
});

it("a command of the checklist completes its step", async () => {
  const command = /^Automatic balancing: Off.*\n +trunkline (.*)/m.exec(await output("automation checklist"))?.[1];
  await output(command ?? "");
  expect(await output("automation checklist")).toMatch(/^Automatic balancing: OK/m);
});

it("each example in the list of settings is accepted as written", async () => {
  const { settings } = JSON.parse(await output("setting list --json")) as {
    readonly settings: readonly { readonly path: string; readonly meaning: string }[];
  };
  const examples = settings.flatMap(({ path, meaning }) =>
    [...(/such as (.*?`)(?:[.;]|, (?!`)|$)/.exec(meaning)?.[1] ?? "").matchAll(/`(.+?)`/g)].map(([, value = ""]) => [
      path,
      value,
    ]),
  );
  expect(examples).toContainEqual(["network.capacities", "sw1/eth48=1G"]);
  for (const example of examples) {
    const { exitCode, stderr } = await new RunningCommand([
      "setting",
      "set",
      ...example,
      "--state",
      join(folder, "simulated"),
    ]).ended;
    expect(exitCode, `${example.join(" ")}: ${stderr}`).toBe(0);
  }
});
