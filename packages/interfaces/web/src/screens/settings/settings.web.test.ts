import { expect, test } from "vitest";
import { expectAccessible } from "../../browser/browser.fixture.ts";
import { startMailServer } from "../../browser/mail-server.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();

const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(30_000) });

const dayMs = 86_400_000;

test("alarms are sent to the recipients and through the mail server that the page sets", async () => {
  await using mail = await startMailServer();
  await using open = await stage.openAsAdmin("/settings?show=alarms");
  const { page, faults } = open;
  const panel = page.getByRole("region", { name: "Alarm notifications" });
  await panel.getByLabel("Mail server").fill("127.0.0.1");
  await panel.getByLabel("Port").fill(new URL(mail.url).port);
  await panel.getByLabel("Sender").fill("trunkline@mail.test");
  await panel.getByLabel("Recipients").fill("anna@mail.test, ben@mail.test");
  await panel.getByRole("button", { name: "Save mail settings" }).click();
  await panel.getByRole("button", { name: "Turn off" }).waitFor();
  await page.getByRole("button", { name: "Send test alarm" }).click();
  await page.getByText("Test alarm accepted").waitFor();
  expect(mail.messages.some((text) => text.includes("test alarm") && text.includes("ben@mail.test"))).toBe(true);
  await page.reload();
  await panel.getByRole("button", { name: "Remove anna@mail.test" }).waitFor();
  await expectAccessible(page);
  await panel.getByRole("button", { name: "Turn off" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Turn off" }).click();
  await page.getByRole("button", { name: "Send test alarm" }).click();
  await page.getByText("No recipients configured").waitFor();
  expect(faults).toEqual([]);
});

test("a new token expires on the chosen day", async () => {
  await using open = await stage.openAsAdmin("/settings?show=users");
  const { page } = open;
  await page.getByLabel("Name of the new token").fill("ci-bot");
  await page.getByLabel("Expiry of the new token").selectOption({ label: "Expires in 30 days" });
  await page.getByRole("button", { name: "Create token" }).click();
  await page.getByText("Copy the token for ci-bot now").waitFor();
  const { items } = await stage.service.client.call("tokens.list", {}, requestTimeout());
  const { expiresAt = null } = items.find(({ name }) => name === "ci-bot") ?? {};
  const days = (Date.parse(expiresAt ?? "") - Date.now()) / dayMs;
  expect(Math.round(days)).toBe(30);
});

test("the role and the password of a user can be edited", async () => {
  const body = { name: "olga", role: "viewer", password: "a long first password" } as const;
  await stage.service.client.call("users.add", { body }, requestTimeout());
  await using open = await stage.openAsAdmin("/settings?show=users");
  const { page } = open;
  await page
    .getByRole("row", { name: /^olga viewer/ })
    .getByRole("button", { name: "Edit" })
    .click();
  const dialog = page.getByRole("dialog", { name: "Edit user olga" });
  await dialog.getByLabel("Role").selectOption("operator");
  await dialog.getByLabel("New password").fill("a long second password");
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Save" }).click();
  await page.getByRole("row", { name: /^olga operator/ }).waitFor();
  const login = { name: body.name, password: "a long second password" };
  const caller = await stage.service.client.call("accounts.login", { body: login }, requestTimeout());
  expect(caller.role).toBe("operator");
});

test("settings have labels and units, explain wrong values, and change the automation only after a question", async () => {
  await using open = await stage.openAsAdmin("/settings?show=advanced");
  const { page, faults } = open;
  const panel = page.getByRole("region", { name: "Standby" });
  const time = panel.getByLabel("Observe the load for");
  expect(await time.inputValue()).toBe("15");
  await time.fill("2000");
  await panel.getByText("0 to 1440").waitFor();
  await panel.getByRole("button", { name: "Save" }).click();
  await panel.getByRole("alert").waitFor();
  await time.fill("30");
  await panel.getByRole("button", { name: "Save" }).click();
  await panel.getByRole("button", { name: "Default of Observe the load for" }).waitFor();
  const { items } = await stage.service.client.call("service.settings", {}, requestTimeout());
  expect(items.find(({ path }) => path === "power.sleepWindowMs")).toMatchObject({ value: 1_800_000, from: "stored" });
  // Every setting that can change has a label.
  expect(await page.getByText(/^(?:balance|power|failover|storage)\.\w+$/).allTextContents()).toEqual([]);
  const storage = page.getByRole("region", { name: "Storage pools" });
  await storage.getByLabel("Delete old images").selectOption("Yes");
  await storage.getByRole("button", { name: "Save" }).click();
  await storage.getByRole("button", { name: "Default of Delete old images" }).waitFor();
  await page.getByRole("region", { name: "Balancing" }).getByRole("link", { name: "Manual" }).click();
  await page.getByRole("button", { name: "Change mode of balancing" }).click();
  await page.getByRole("dialog").getByRole("radio", { name: "Fully automated" }).check();
  await page.getByRole("dialog").getByText("What happens now").waitFor();
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test.each([
  ["general", "Time zone", "Asia/Tokyo", ["balance.timeZone", "power.timeZone", "updates.timeZone"]],
  ["advanced", "Connections per migration", "13", ["migration.connections"]],
  ["advanced", "Longest pause", "777", ["migration.maxDowntimeMs"]],
  ["advanced", "Concurrent per host", "17", ["migration.concurrent"]],
])("the section %s saves the field %s", async (section, label, text, paths) => {
  await using open = await stage.openAsAdmin(`/settings?show=${section}`);
  const field = open.page.getByLabel(label, { exact: true });
  await field.fill(text);
  await open.page.locator("form", { has: field }).getByRole("button", { name: "Save" }).click();
  await open.page.getByText("Settings saved").waitFor();
  const { items } = await stage.service.client.call("service.settings", {}, requestTimeout());
  expect(items.filter(({ value }) => String(value) === text).map(({ path }) => path)).toEqual(paths);
});
