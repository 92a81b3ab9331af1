import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { expectAccessible, logIn, openPage, settled, startBrowser, visit } from "../../browser/browser.fixture.ts";
import { startService } from "../../browser/service.fixture.ts";

const standIn = join(
  import.meta.dirname,
  "../../../../../service/adapters/src/managers/proxmox/stand-in-process.fixture.ts",
);
const cluster = {
  nodes: [{ name: "pve1" }, { name: "pve2" }],
  vms: [{ vmid: 100, name: "db", node: "pve1", nets: ["virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=20"] }],
};

test("a cluster of Proxmox VE is added, offers none of the manager's own actions, and is removed", async () => {
  const words = ["--conditions=source", standIn, JSON.stringify(cluster)];
  const pve = spawn(process.execPath, words, { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void pve.stdin.end());
  const [line] = await once(createInterface(pve.stdout), "line");
  const { url, tokens } = JSON.parse(String(line)) as { url: string; tokens: { read: string } };
  await using service = await startService("without hosts");
  await using browser = await startBrowser();
  await using open = await openPage(browser, service);
  const { page, faults } = open;
  await logIn(page, service.adminToken, "/managers");
  await page.getByText("No managers").waitFor();
  await page.getByRole("button", { name: "Add manager" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Address").fill(url);
  await dialog.getByRole("button", { name: "Connect" }).click();
  await dialog.getByLabel("API token").fill(tokens.read);
  expect(await dialog.getByRole("button", { name: "Add manager" }).isDisabled()).toBe(true);
  await dialog.getByLabel("shows this SHA-256 fingerprint").check();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Add manager" }).click();
  await page.getByText("pve1/eno1, pve2/eno1").waitFor();
  await page.getByRole("button", { name: "Test" }).click();
  await page.getByText("lab works").waitFor();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Log in to the nodes" }).click();
  expect(await dialog.getByLabel("ssh user").inputValue()).toBe("root");
  await expectAccessible(page);
  await page.keyboard.press("Escape");

  const actionsAt = async (address: string): Promise<string> => {
    await visit(page, address);
    await settled(page);
    const main = page.getByRole("main");
    return (await main.getByRole("button").or(main.getByRole("link")).allTextContents()).join(", ");
  };
  const ofVm = await actionsAt("/vms/db");
  expect(ofVm).toContain("Check migration");
  expect(ofVm).not.toMatch(/Console|Power off|Shut down/);
  expect(await actionsAt("/hosts/pve1")).not.toMatch(/Failover plan|Maintenance mode/);
  expect(await actionsAt("/migrate?vm=db")).not.toContain("Migrate to");
  expect(await actionsAt("/high-availability")).not.toContain("pve1");
  await actionsAt("/cluster");
  const screens = page.getByRole("navigation").getByRole("link");
  await expect.poll(async () => await screens.filter({ hasText: /^(Standby|Storage|Failover)$/ }).count()).toBe(0);
  for (const address of ["/", "/hosts", "/topology", "/fabric", "/recommendations", "/power", "/storage"])
    await actionsAt(address);

  await visit(page, "/managers");
  await page.getByRole("button", { name: "Remove" }).click();
  await dialog.getByRole("button", { name: "Remove" }).click();
  await page.getByText("No managers").waitFor();
  expect(faults).toEqual([]);
});
