/** An administrator's day, once with the keyboard only and once with the mouse, on a simulated cluster. */
import { expect, test } from "vitest";
import { openPage } from "./browser.fixture.ts";
import { keyboardOf, mouseOf, navigateTo } from "./input.fixture.ts";
import { startService } from "./service.fixture.ts";
import { setStage } from "./stage.fixture.ts";

const stage = setStage();
/** Timeout for booting and evacuating hosts. */
const timeout = { timeout: 200_000 };

test.each(["by keyboard alone", "by mouse"])(
  "an administrator's day %s",
  async (path) => {
    await using service = await startService();
    await using open = await openPage(stage.browser, service);
    const { page, faults } = open;
    const { press, write, choose, push } = path === "by mouse" ? mouseOf(page) : keyboardOf(page);
    const button = (name: string | RegExp) => page.getByRole("button", { name, exact: true });
    const link = (name: string) => page.getByRole("link", { name, exact: true });
    const heading = async (name: string | RegExp) => await page.getByRole("heading", { name, level: 1 }).waitFor();
    const openScreen = async (name: string): Promise<void> => {
      await navigateTo(page, press, name);
      await heading(name);
    };
    const migrate = async (vm: string, rate?: string): Promise<void> => {
      await openScreen("Virtual machines");
      await press(link(vm));
      await heading(vm);
      await press(button("Migrate"));
      await heading(`Migrate ${vm}`);
      if (rate !== undefined) {
        await press(page.getByText("Advanced options"));
        await choose(page.getByLabel("Bandwidth limit"), rate);
      }
      await page.getByText(/^About .*, paused for/).waitFor(timeout);
      await press(page.getByRole("button", { name: /^Migrate to /, disabled: false }));
      await page.waitForURL(/\/moves\/[0-9a-f-]{36}$/);
    };

    // Log in.
    await page.goto("/");
    await write(page.getByLabel("Token"), service.adminToken);
    await press(button("Log in"));
    await heading("Create the administrator");
    await write(page.getByLabel("Username"), "alice");
    for (const label of ["Password", "Repeat the password"])
      await write(page.getByLabel(label, { exact: true }), "a long enough password");
    await press(button("Create administrator"));
    await heading("Overview");

    // Add a host, put it into standby and wake it.
    await openScreen("Hosts");
    await press(button("Add host"));
    await write(page.getByLabel("Host name or address"), "root@hedy");
    await press(page.getByRole("dialog").getByRole("button", { name: "Add host" }));
    await heading("hedy");
    await openScreen("Standby");
    const hedy = page.getByRole("row", { name: /^hedy / });
    await press(hedy.getByRole("button", { name: "Enter standby" }));
    await press(page.getByRole("dialog").getByRole("button", { name: "Enter standby" }));
    await hedy.getByText("Standby", { exact: true }).waitFor(timeout);
    await press(hedy.getByRole("button", { name: "Wake up" }));
    await hedy.getByText("On", { exact: true }).waitFor(timeout);

    // Dismiss, restore and accept recommendations. This comes first because VMs that were just migrated are not
    // recommended.
    await openScreen("Balancing");
    const slider = page.getByRole("slider", { name: "Threshold" });
    await slider.waitFor(timeout);
    await push(slider);
    await page.waitForURL(/threshold=5/);
    await page.getByText("trunkline balance --threshold 5 --apply").waitFor(timeout);
    await page.getByText("Busy guests are still being measured").waitFor({ state: "detached", ...timeout });
    await press(page.getByRole("button", { name: /^Dismiss migration of / }).first());
    await page.getByRole("button", { name: /^Accept \d+ of \d+$/ }).waitFor();
    await press(page.getByRole("button", { name: /^Restore migration of / }));
    await press(button("Accept all"));
    await heading("Migrations");
    const history = page.getByRole("region", { name: "History" });
    await history.getByText("Completed", { exact: true }).first().waitFor(timeout);
    await button("No migrations running").waitFor(timeout);

    // Complete one migration and cancel another.
    await migrate("web-01");
    await page.getByText("Completed", { exact: true }).waitFor(timeout);
    await page.getByRole("region", { name: "Predicted and measured" }).waitFor();
    await migrate("db-03", "1,000 Mbit/s");
    await page.getByText("Copying", { exact: true }).first().waitFor(timeout);
    await press(button("Cancel migration"));
    await page.getByText("Cancelled", { exact: true }).waitFor(timeout);

    // Put a host into maintenance mode and take it out again.
    await openScreen("Hosts");
    await press(link("edsger"));
    await press(button("Maintenance mode"));
    await press(button("Enter maintenance mode"));
    await page.getByText("edsger is in maintenance mode").waitFor(timeout);
    await press(button("Exit maintenance mode"));
    await button("Enter maintenance mode").waitFor();

    // Fix a network finding.
    await openScreen("Network");
    const missing = page.getByRole("listitem").filter({ hasText: "VLAN 40 missing on rack-b/to-2" });
    await press(missing.getByRole("button", { name: /^Fix/ }));
    await page.getByRole("dialog").getByText("Resolved: VLAN 40 missing on rack-b/to-2").waitFor();
    await press(button("Apply 1 change"));
    await missing.waitFor({ state: "detached" });

    // Pause automation.
    await press(button("Pause automation"));
    await write(page.getByLabel("Reason (visible to all users)"), "nobody is here");
    await press(page.getByRole("dialog").getByRole("button", { name: /^Pause/ }));
    await button("Automation paused. Resume").waitFor();
    const automation = await service.client.call("automation.show", {}, { signal: AbortSignal.timeout(5_000) });
    expect(automation).toMatchObject({ paused: true, reason: "nobody is here" });
    expect(faults).toEqual([]);
  },
  900_000,
);
