/**
 * A new user knows only `host add` and `status`, or the Overview, and does what the next step says until failover
 * protection is OK. Then a host loses its power. TRUNKLINE_PICTURES names a folder for screenshots.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { administratorsNetwork, buildPages, findBrowser, hasBrowser, openPage } from "@trunkline/web/testing";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { labCommands } from "./testing/lab-commands.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";

const name = `gu${process.pid}`;
const pictures = process.env["TRUNKLINE_PICTURES"];
const slowly = { timeout: 300_000, interval: 2_000 };
const maxSteps = 12;
const waiting = "ait about a minute";
const titles = [
  "Drill",
  "Notifications",
  "Automatic balancing",
  "Fencing",
  "Fencing",
  "Automatic failover",
  "Migration addresses",
];

describe.runIf(process.getuid?.() === 0)("the guide", { timeout: 900_000 }, () => {
  let folder: string;
  let lab: Lab;
  const { tryOn, on, expectIntact } = labCommands(() => lab, []);
  const types = async (line: string): Promise<string> => await on("adm", "sh", "-ec", line);

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "tl-guide-"));
    lab = await releaseLab({ name, topology: join(import.meta.dirname, "testing/two-ordinary-hosts.yaml"), folder });
    // With management controllers, the hosts count as two machines, so the folder of the disks must be declared as shared.
    for (const host of ["kvm1", "kvm2"])
      await on(host, "sh", "-c", `echo 'shared_filesystems = [ "/srv/vms" ]' >>/etc/libvirt/qemu.conf`);
    await types("trunkline host add root@kvm1 root@kvm2");
  }, labBuildMs);

  afterEach(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true });
  }, labBuildMs);

  async function expectFailover(): Promise<void> {
    await expect.poll(async () => await types("trunkline status"), slowly).toMatch(/^Failover protection: OK/m);
    const [home, other] = (await lab.qemuPids("kvm1", "db")).length === 1 ? ["kvm1", "kvm2"] : ["kvm2", "kvm1"];
    lab.switchPower(home, "cut");
    await expect.poll(async () => await lab.qemuPids(other, "db"), slowly).toHaveLength(1);
    await expectIntact("db");
  }

  test("leads to failover with the commands that it prints", async () => {
    const network = administratorsNetwork(name, folder);
    network.runsDuringTest(
      `${process.execPath} -e 'http.createServer((_, answer) => answer.end()).listen(8080, "127.0.0.1")'`,
    );
    const logins = { kvm1: network.offerRedfish("kvm1"), kvm2: network.offerRedfish("kvm2") };

    /** Fills in the words in capitals, and takes the fingerprint from the answer. */
    async function follow(command: string): Promise<void> {
      const { address, user, password } = logins[command.includes("kvm1") ? "kvm1" : "kvm2"];
      if (!command.includes("--redfish")) return void (await types(command.replace("URL", "http://127.0.0.1:8080/")));
      const line = `echo ${password} | ${command.replace("URL", `https://${address}`).replace("USER", user)}`;
      const { stderr } = await tryOn("adm", "sh", "-c", line);
      await types(`${line} ${/add: (--fingerprint \S+)/.exec(stderr)?.[1]}`);
    }

    const settledStatus = async (): Promise<string> => {
      let status = "";
      await expect.poll(async () => (status = await types("trunkline status")), slowly).not.toContain(waiting);
      return status;
    };

    await types(/need one: (.*)/.exec(await types("trunkline status"))?.[1] ?? "false");
    const done: string[] = [];
    while (done.length < maxSteps) {
      const status = await settledStatus();
      const [, kind, title = "", command = ""] = /^(\w+) step .*\n([^:]+):.*\n +(.*)/m.exec(status) ?? [];
      expect(kind, `the output of status:\n${status}`).toBeDefined();
      if (kind === "Optional") break;
      await follow(command);
      done.push(title);
    }
    expect(done).toEqual(titles);
    await expectFailover();
  });

  test.runIf(hasBrowser())("leads to failover with the forms that it opens", async () => {
    await buildPages();
    await types("trunkline serve --detach");
    const network = administratorsNetwork(name, folder);
    const logins = { kvm1: network.offerRedfish("kvm1"), kvm2: network.offerRedfish("kvm2") };
    await using browser = await network.launch(findBrowser());
    await using open = await openPage(browser, { url: "http://127.0.0.1:8440" }, { width: 1_440, height: 900 });
    const { page, faults } = open;
    const [dialog, step] = [page.getByRole("dialog"), page.locator(".tl-step").first()];
    const click = async (label: string, within = dialog) =>
      await within.getByRole("button", { name: label, exact: true, disabled: false }).click();

    async function chooseMode(feature: string, mode: string): Promise<void> {
      await step.getByRole("link").click();
      await page.getByRole("button", { name: `Change mode of ${feature}` }).click();
      await dialog.getByRole("radio", { name: mode }).first().check();
      await click("Apply");
    }

    async function addPowerControl(): Promise<void> {
      await step.getByRole("link").click();
      const { address, user, password } = logins[page.url().includes("kvm1") ? "kvm1" : "kvm2"];
      await dialog.getByLabel("Method").selectOption("redfish");
      for (const [label, text] of Object.entries({ Address: address, User: user, Password: password }))
        await dialog.getByLabel(label, { exact: true }).fill(text);
      await click("Test and add");
      await dialog.getByRole("checkbox").check();
      await click("Test and add");
      await page.getByText(/reports that kvm\d is on/).waitFor();
    }

    const ways: Readonly<Record<string, () => Promise<unknown>>> = {
      Drill: async () => await types((await step.locator("code").textContent()) ?? "false"),
      Notifications: async () => {
        await click("Skip", step);
        await step.getByText("Automatic balancing").waitFor();
      },
      "Automatic balancing": async () => await chooseMode("balancing", "Fully automated"),
      Fencing: addPowerControl,
      "Automatic failover": async () => await chooseMode("failover", "Automatic"),
      "Migration addresses": async () => {
        await step.getByRole("link").click();
        await click("Save");
      },
    };

    const { secret } = JSON.parse(await types("trunkline token add ann --role admin --json")) as { secret: string };
    await page.goto("/");
    await page.getByLabel("Token", { exact: true }).fill(secret);
    for (const label of ["Log in", "Skip for now"]) await click(label, page.locator("body"));
    const done: string[] = [];
    while (done.length < maxSteps) {
      await page.goto("/");
      await step.filter({ hasNotText: waiting }).waitFor(slowly);
      const title = (await step.locator("strong").first().textContent()) ?? "";
      if (pictures !== undefined) await page.screenshot({ path: join(pictures, `guide-${done.length}.png`) });
      if (await page.getByText("Optional step").isVisible()) break;
      await ways[title]?.();
      if (title !== "Fencing") await dialog.waitFor({ state: "hidden" });
      done.push(title);
    }
    expect(done).toEqual([...titles, "Migration addresses"]);
    expect(faults).toEqual([]);
    await expectFailover();
  });
});
