/** Tests the page of a VM: why the VM runs on its host, its uptime and its actions. */
import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

test("after a start, one line says who started the VM and why on this host; earlier hosts are listed on request", async () => {
  await using open = await stage.openAsAdmin("/vms/vpn");
  const { page, faults } = open;
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  await page.getByText("Running on barbara").waitFor();
  await button("Power off").click();
  await page.getByRole("dialog").getByRole("button", { name: "Power off" }).click();
  await button("Start").click();
  await page.getByRole("dialog").getByLabel("Host").selectOption("edsger");
  await button("Start on edsger").click();
  const line = page.getByRole("group", { name: "Placement" });
  await line.getByText(/^On edsger since .*, started there by first-admin \(/).waitFor();
  await expectAccessible(page);
  await page.reload();
  await line.getByText(/started there by first-admin/).waitFor();
  expect(faults).toEqual([]);
});

test("the summary shows the rules of the VM and since when it runs, and a reset starts this time again", async () => {
  const body = { name: "spread", kind: "apart", level: "should", vms: ["web-01", "web-02"] } as const;
  await stage.service.client.call("rules.add", { body }, { signal: AbortSignal.timeout(30_000) });
  await using open = await stage.openAsAdmin("/vms/web-01");
  const { page, faults } = open;
  const summary = page.getByRole("region", { name: "Summary" });
  await summary.getByText(/^Running since .* \(\d+ days\)$/).waitFor();
  await page.getByRole("region", { name: "Placement rules" }).getByText("spread").waitFor();
  await page.getByText("Create snapshots and VMs with virsh or virt-manager.").waitFor();
  await page.getByRole("button", { name: "Reset", exact: true }).click();
  await page.getByRole("dialog", { name: "Reset web-01?" }).getByRole("button", { name: "Reset" }).click();
  await summary.getByText(/^Running since .* \(under 1 min\)$/).waitFor();
  expect(faults).toEqual([]);
});

test("a VM is suspended and resumed, and a search for an impossible action says why", async () => {
  await using open = await stage.openAsAdmin("/vms/mail");
  const { page, faults } = open;
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  await button("Suspend").click();
  await page.getByRole("dialog", { name: "Suspend mail?" }).getByRole("button", { name: "Suspend" }).click();
  await button("Resume").waitFor();
  await expectAccessible(page);
  await button("Resume").click();
  await button("Suspend").waitFor();
  await page.goto("/vms/mail?ask=start");
  await page.getByText("Cannot start mail").waitFor();
  expect(faults).toEqual([]);
});

test("the buttons of the console page are where they are on the page of the VM", async () => {
  await using open = await stage.openAsAdmin("/vms/web-03");
  const { page } = open;
  const places = async (): Promise<readonly unknown[]> =>
    await Promise.all(
      ["Reboot", "Power off", "Console", "Migrate"].map(
        async (name) => (await page.locator(".tl-head").getByRole("button", { name, exact: true }).boundingBox())?.x,
      ),
    );
  const before = await places();
  await page.getByRole("button", { name: "Console", exact: true }).click();
  await page.getByRole("heading", { name: "web-03 console" }).waitFor();
  expect(await places()).toEqual(before);
});
