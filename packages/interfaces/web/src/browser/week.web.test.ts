/**
 * An operator's week, once with the keyboard only and once with the mouse, on a simulated cluster. The service starts
 * one day in the past and sends alarms to a mail server.
 */
import { hostName } from "@trunkline/model";
import type { VmObservation } from "@trunkline/model";
import { expect, test } from "vitest";
import { openPage } from "./browser.fixture.ts";
import { keyboardOf, mouseOf, navigateTo } from "./input.fixture.ts";
import { startMailServer } from "./mail-server.fixture.ts";
import { startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";
import { setStage } from "./stage.fixture.ts";

const stage = setStage();
/** Timeout for evacuating a host and migrating most VMs. */
const timeout = { timeout: 300_000 };
const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(60_000) });

const configFor = (mailServer: string): string => `
balance: { intervalMs: 5000, watchMs: 5000 }
alarms:
  intervalMs: 5000
  holdMs: 0
  mail: { server: "${mailServer}", from: trunkline@example.org, to: [ops@example.org] }
`;

async function runningVms({ client }: ServiceFixture): Promise<readonly VmObservation[]> {
  return (await client.call("vms.list", { query: { power: "running", limit: 100 } }, requestTimeout())).items;
}

/** The VM's VLAN does not reach the target, so the migration is refused. */
async function failMove({ client }: ServiceFixture): Promise<void> {
  const body = { vm: "monitor", target: hostName("barbara") };
  const answer = await client.call("moves.create", { body }, requestTimeout());
  if (!("request" in answer)) throw new TypeError("a request for a move was answered with a preview");
  const params = { id: answer.request.id };
  await expect
    .poll(async () => (await client.call("moves.show", { params }, requestTimeout())).state.phase, timeout)
    .toBe("refused");
}

test.each(["by keyboard alone", "by mouse"])(
  "an operator's week %s",
  async (path) => {
    await using mail = await startMailServer();
    await using service = await startService("simulated", { config: configFor(mail.url), isDayBehind: true });
    await failMove(service);
    service.reachToday();
    await using open = await openPage(stage.browser, service);
    const { page, faults } = open;
    const { press, write, choose, tick } = path === "by mouse" ? mouseOf(page) : keyboardOf(page);
    const button = (name: string | RegExp) => page.getByRole("button", { name, exact: true });
    const heading = async (name: string | RegExp) =>
      await page.getByRole("heading", { name, level: 1, exact: true }).waitFor();
    const openScreen = async (name: string): Promise<void> => {
      await navigateTo(page, press, name);
      await heading(name);
    };
    await page.goto("/");
    await write(page.getByLabel("Token"), service.adminToken);
    await press(button("Log in"));
    await press(button("Skip for now"));

    // Monday: open a host from the map.
    await heading("Overview");
    await press(button(/^grace .*CPU/));
    await press(page.getByRole("link", { name: "Host details" }));
    await heading("grace");

    // Find a VM by its IP address and use its console.
    const search = async (words: string): Promise<void> => {
      await press(button(/^Search/));
      await write(page.getByRole("combobox", { name: "Search or run a command" }), words);
      await page.keyboard.press("Enter");
    };
    await search("10.10.0.2");
    await heading("web-02");
    await press(button("Console"));
    // The console captures all keys until Ctrl+Alt releases the keyboard.
    await page.locator(".tl-console__place canvas:focus").waitFor();
    await page.keyboard.press("Control+Alt");
    await press(button("Serial port"));
    await page
      .getByRole("region", { name: "Serial port" })
      .getByText(/^Connected/)
      .waitFor();
    await page.keyboard.type("ada\rhostname\r");
    await page.locator(".xterm-accessibility").getByText("web-02", { exact: true }).first().waitFor();
    await page.keyboard.press("Control+Alt");

    // Tuesday: migrate one VM, then all except the large ones and one whose VLAN does not leave its host.
    await search("migrate web-02");
    await heading("Migrate web-02");
    await press(page.getByRole("button", { name: /^Migrate to /, disabled: false }));
    await page.getByText("Completed", { exact: true }).waitFor(timeout);
    await openScreen("Virtual machines");
    await tick(page.getByLabel("Select all on this page"));
    for (const name of ["build-02", "cache-01", "db-01", "db-02", "db-03"])
      await tick(page.getByLabel(`Select ${name}`));
    await press(button("Migrate 19 VMs"));
    await heading("Migrate 19 VMs");
    await press(page.getByRole("button", { name: "Migrate 19 VMs", disabled: false }));
    await heading("Migrations");
    const done = async (): Promise<number> => {
      const { items } = await service.client.call(
        "moves.list",
        { query: { isOver: true, limit: 100 } },
        requestTimeout(),
      );
      return items.filter(({ state }) => state.phase === "completed").length;
    };
    await expect.poll(done, { ...timeout, interval: 2_000 }).toBeGreaterThan(19);
    await button("No migrations running").waitFor(timeout);

    // Wednesday: evacuate a host with a VM that must stay there because of its licence.
    const { host = hostName("ada") } = (await runningVms(service)).find(({ name }) => name === "vpn") ?? {};
    await openScreen("Rules");
    await press(button("Add rule"));
    await write(page.getByLabel("Name", { exact: true }), "licence");
    await choose(page.getByLabel("Type"), "Run only on these hosts (host affinity)");
    await write(page.getByLabel("VMs", { exact: true }), "vpn");
    await write(page.getByLabel("Hosts", { exact: true }), host);
    await press(button("Save rule"));
    await page.getByRole("cell", { name: "licence" }).waitFor();
    await search(`evacuate ${host}`);
    await press(button("Enter maintenance mode"));
    const blocked = page.getByRole("row", { name: /^vpn Blocked/ });
    await blocked.waitFor(timeout);
    expect((await runningVms(service)).filter((vm) => vm.host === host).map(({ name }) => name)).toEqual(["vpn"]);

    // Send a test alarm.
    await search("Settings");
    await heading("Settings");
    await press(button("Alarms"));
    await press(button("Send test alarm"));
    await page.getByText("Test alarm accepted").waitFor();

    // The stuck evacuation causes an alarm by mail. Acknowledge it.
    await expect.poll(() => mail.messages.some((message) => message.includes(host)), timeout).toBe(true);
    await openScreen("Overview");
    const trouble = page.getByRole("listitem").filter({ has: page.getByRole("button", { name: new RegExp(host) }) });
    await press(trouble.getByRole("button", { name: "Acknowledge" }).first());
    await trouble.getByText("Acknowledged by first-admin").first().waitFor();
    await search(`evacuate ${host}`);
    await press(button("Exit maintenance mode"));

    // Thursday: separate two VMs that run on the same host.
    const vms = await runningVms(service);
    const pair = vms.flatMap((one) =>
      vms.filter((other) => other.host === one.host && other.name > one.name).map((other) => [one.name, other.name]),
    );
    const [first = "", second = ""] =
      pair.find((names) => names.every((name) => name.startsWith("web-"))) ?? pair[0] ?? [];
    await openScreen("Virtual machines");
    for (const name of [first, second]) await tick(page.getByLabel(`Select ${name}`, { exact: true }));
    await press(button("Add rule …"));
    await write(page.getByLabel("Name", { exact: true }), "pair");
    await press(button("Save rule"));
    await page.getByRole("row", { name: /^pair Violated/ }).waitFor(timeout);

    // Friday: find yesterday's failed migration.
    await openScreen("Tasks and events");
    await choose(page.getByLabel("Show", { exact: true }), "Problems");
    await write(page.getByLabel("Host or VM"), "monitor");
    await choose(page.getByLabel("Time", { exact: true }), "Yesterday");
    const ofYesterday = page.getByRole("row", { name: /Migrate monitor first-admin Refused/ });
    await press(ofYesterday.getByRole("link", { name: "Migrate" }).first());
    await heading(/^monitor: .* → barbara$/);
    await page.getByText("Refused", { exact: true }).first().waitFor();

    // Turn on automatic balancing, which separates the two VMs.
    await openScreen("Automation");
    await press(button("Change mode of balancing"));
    const level = page.getByRole("dialog", { name: "Balancing" });
    // The arrow keys select within a group of radio buttons.
    await level.getByRole("radio", { name: "Manual" }).focus();
    await page.keyboard.press("ArrowDown");
    await level.getByText("What happens now").waitFor();
    await press(level.getByRole("button", { name: "Apply" }));
    await level.waitFor({ state: "detached" });
    await openScreen("Rules");
    await page.getByRole("row", { name: /^pair OK/ }).waitFor(timeout);
    // The rule is kept as soon as the VM runs on its target, which is before the migration ends.
    const { items } = await service.client.call("moves.list", { query: { limit: 100 } }, requestTimeout());
    expect(items.map(({ request }) => request.asked.origin)).toContain("drs");
    expect(faults).toEqual([]);
  },
  1_500_000,
);
