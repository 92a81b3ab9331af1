import { expect, test } from "vitest";
import { settled } from "./browser.fixture.ts";
import { everyDialog } from "./dialogs.fixture.ts";
import { setStage } from "./stage.fixture.ts";
import { expectAccessibleInBothThemes } from "./views.fixture.ts";

const stage = setStage();

test("every dialog is accessible in both themes, and Escape closes it", async () => {
  const dialogs = await everyDialog(stage.service);
  await using open = await stage.openAsAdmin("/events");
  const { page, faults } = open;
  for (const { address, open: openDialog } of dialogs) {
    await page.goto(address);
    await settled(page);
    await openDialog?.(page);
    const dialog = page.getByRole("dialog");
    await dialog.waitFor();
    await expectAccessibleInBothThemes(page);
    await page.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
  }
  expect(faults).toEqual([]);
});
