/**
 * Takes a simulated cluster through pauses, quarantine, maintenance, unreachable hosts and unreadable switches in a
 * seeded order. In each state, pages, commands and alarms must agree, and nothing unchecked may be green.
 */
import { stripVTControlCharacters } from "node:util";
import { hostName, verdictLabel, verdictSubjects } from "@trunkline/model";
import type { ClusterVerdict } from "@trunkline/model";
import { SeededRandom, oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { logIn, openPage, startBrowser, visit } from "@trunkline/web/testing";
import type { OpenPage } from "@trunkline/web/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { runProgram } from "../../../packages/interfaces/cli/src/run-program.ts";
import { startVirtualService } from "./testing/virtual-service.fixture.ts";
import type { VirtualService } from "./testing/virtual-service.fixture.ts";

type Page = OpenPage["page"];
type Subject = ClusterVerdict["subject"];

const hosts = ["h1", "h2", "h3", "h4", "h5"];
const conditions = ["pause", "quarantine", "maintenance", "unreachable", "unreadable"] as const;
type Condition = (typeof conditions)[number];

/** Four hosts have room for all VMs, and three do not. An even seed adds pending updates. */
const clusterOf = (seed: number): ClusterSpec => ({
  hosts: hosts.map((name, at) => ({
    name,
    memoryMiB: 8_192,
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    power: [{ method: "ipmi", can: ["tell", "cut", "wake"] }],
    updates: { packages: seed % 2 === 0 ? 3 : 0 },
  })),
  ...oneSwitch(hosts, 10e9),
  vms: hosts.flatMap((host) => [1, 2, 3].map((at) => ({ name: `${host}-vm${at}`, host, memoryMiB: 1_792 }))),
});

const once = () => ({ signal: AbortSignal.timeout(120_000), idempotencyKey: crypto.randomUUID() });

async function change({ client, cluster }: VirtualService, condition: Condition, isOn: boolean): Promise<void> {
  switch (condition) {
    case "pause":
      await (isOn
        ? client.call("automation.pause", { body: { reason: "test" } }, once())
        : client.call("automation.resume", {}, once()));
      return;
    case "quarantine":
      await command("host", "quarantine", ...(isOn ? ["enter", "h1", "--reason", "fan"] : ["exit", "h1"]));
      return;
    case "maintenance": {
      const body = { action: isOn ? "enter" : "exit" } as const;
      await client.call("maintenance.change", { params: { name: hostName("h2") }, body }, once());
      return;
    }
    case "unreachable":
      return cluster.cutManagement("h3", isOn);
    case "unreadable":
      return cluster.setSwitchSilent("s1", isOn);
  }
}

/** Runs a command in this process. @returns its standard output as one line. */
async function command(...args: readonly string[]): Promise<string> {
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const notes = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await runProgram(args);
  const text = output.mock.calls.map(([chunk]) => String(chunk)).join("");
  for (const spy of [output, notes]) spy.mockRestore();
  process.exitCode = 0;
  return stripVTControlCharacters(text).replaceAll(/\s+/g, " ");
}

const pages: Readonly<Record<Subject, string>> = {
  "failover-protection": "/high-availability",
  "failover-capacity": "/high-availability",
  network: "/fabric",
  updates: "/updates",
};

/** The names of hosts and VMs stay as they are. */
const capitalized = (text: string): string => text.replace(/^(?!h\d)./, (letter) => letter.toUpperCase());

async function expectOnPage(page: Page, address: string, verdicts: readonly ClusterVerdict[]): Promise<void> {
  await visit(page, address);
  for (const verdict of verdicts) {
    const { subject, state, summary } = verdict;
    const shown = page.locator(`.tl-verdict[data-subject="${subject}"]`);
    await expect.poll(async () => await shown.textContent()).toBe(`${verdictLabel(verdict)} ${capitalized(summary)}`);
    expect([subject, await shown.locator('[data-status="success"]').count()]).toEqual([
      subject,
      Number(state === "good"),
    ]);
  }
}

async function checkState(service: VirtualService, page: Page, active: ReadonlySet<Condition>) {
  const { client } = service;
  const [updates, network] = [await command("host", "update", "check"), await command("fabric", "check")];
  const [failover, alarmList] = [await command("ha", "status"), await command("alarm", "list")];
  const { items, verdicts = [] } = await client.call("alarms.list", {}, once());
  expect(verdicts.map(({ subject }) => subject)).toEqual(Object.keys(pages));
  const inState = (state: ClusterVerdict["state"]) =>
    verdicts.flatMap((one) => (one.state === state ? one.subject : []));
  const [good, bad] = [inState("good"), inState("bad")];

  // The conditions alone say what cannot be good.
  const mayBeGood: Readonly<Record<Subject, boolean>> = {
    "failover-protection": !active.has("pause") && !active.has("unreachable"),
    "failover-capacity": !active.has("unreachable"),
    network: !active.has("unreachable") && !active.has("unreadable"),
    updates: !active.has("unreachable"),
  };
  expect(good.filter((subject) => !mayBeGood[subject])).toEqual([]);

  const outputs = { "failover-protection": failover, "failover-capacity": failover, network, updates };
  for (const { subject, ...verdict } of verdicts)
    for (const output of [outputs[subject], alarmList])
      expect(output).toContain(`${verdictSubjects[subject]}: ${verdictLabel(verdict)}: ${verdict.summary}`);

  const ids = items.map(({ id }) => id);
  expect({
    capacity: ids.includes("failover-reserve:memory"),
    protection: items.some(({ kind }) => kind === "failover-unprotected" || kind === "vm-unprotected"),
    network: items.some(({ kind }) => kind === "network-fault"),
    switch: ids.includes("not-known:switch s1"),
    host: ids.includes("host-silent:h3"),
  }).toEqual({
    capacity: bad.includes("failover-capacity"),
    protection: bad.includes("failover-protection"),
    network: bad.includes("network"),
    switch: active.has("unreadable"),
    host: active.has("unreachable"),
  });

  await expectOnPage(page, "/", verdicts);
  const isGreen = async (): Promise<boolean> => await page.locator('.tl-screen [data-state="all-good"]').isVisible();
  await expect.poll(isGreen).toBe(items.length === 0 && good.length === verdicts.length);
  for (const address of ["/fabric", "/updates", "/high-availability"])
    await expectOnPage(
      page,
      address,
      verdicts.filter(({ subject }) => pages[subject] === address),
    );

  const explained = await command("ha", "explain");
  let lost = 0;
  for (const host of hosts) {
    const plan = await client.call("failover.show", { params: { name: hostName(host) } }, once());
    const { state = "", summary = "" } = plan.verdict ?? {};
    lost += plan.lost.length;
    expect(explained).toContain(`if ${host} fails: ${state === "not-checked" ? "not checked: " : ""}${summary}`);
    const row = page.getByRole("table", { name: "Host failures" }).getByRole("row", { name: new RegExp(`^${host} `) });
    await expect.poll(async () => await row.locator(".tl-state").allTextContents()).toEqual([capitalized(summary)]);
    expect([host, await row.locator('[data-status="success"]').count()]).toEqual([host, Number(state === "good")]);
  }
  // Memory is the only obstacle in this cluster.
  expect(lost > 0).toBe(bad.includes("failover-capacity"));
  const automatic = await page.getByText(/^(Automatic restart|All VMs restart)$/).count();
  expect(active.has("pause") ? automatic : 0).toBe(0);
  return verdicts;
}

test.each([1, 2])("seed %i: pages, commands and alarms agree in every state", { timeout: 900_000 }, async (seed) => {
  await using service = await startVirtualService(clusterOf(seed), seed);
  await using browser = await startBrowser();
  await using open = await openPage(browser, service);
  vi.stubEnv("TRUNKLINE_URL", service.url).stubEnv("TRUNKLINE_TOKEN", service.token);
  onTestFinished(() => void vi.unstubAllEnvs());
  await service.pass(120_000);
  const before = await service.client.call("updates.pending", {}, once());
  expect(before.verdict.state).toBe("not-checked");
  await logIn(open.page, service.token, "/events");
  const active = new Set<Condition>();
  const seen = [...(await checkState(service, open.page, active))];
  // Each condition begins and ends once.
  const random = new SeededRandom(seed);
  const left = [...conditions, ...conditions];
  while (left.length > 0)
    for (const condition of left.splice(random.below(left.length), 1)) {
      if (!active.delete(condition)) active.add(condition);
      await change(service, condition, active.has(condition));
      await service.pass(240_000);
      const failing = (cause: unknown): never => {
        throw new Error(`in the state [${[...active].join(", ")}]: ${String(cause)}`, { cause });
      };
      seen.push(...(await checkState(service, open.page, active).catch(failing)));
    }
  const states = new Set(seen.map(({ subject, state }) => `${subject} ${state}`));
  expect([...states]).toEqual(
    expect.arrayContaining([
      "failover-protection good",
      "failover-protection bad",
      "failover-capacity good",
      "failover-capacity bad",
      "network good",
      "network not-checked",
      seed % 2 === 0 ? "updates bad" : "updates good",
    ]),
  );
  expect(open.faults).toEqual([]);
});
