/** Shows an open page in both themes and in several widths, which is faster than loading it again. */
import type { Page } from "playwright-core";
import { expectAccessible } from "./browser.fixture.ts";

/** A phone, a small laptop and a common screen. */
const widths = [390, 1_024, 1_440] as const;

async function inBothThemes(page: Page, check: (theme: string) => Promise<void>): Promise<void> {
  for (const theme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme: theme });
    const root = theme === "dark" ? "html.pf-v6-theme-dark" : "html:not(.pf-v6-theme-dark)";
    await page.locator(root).waitFor({ state: "attached" });
    await check(theme);
  }
}

/** Only colours differ between the themes. */
export async function expectAccessibleInBothThemes(page: Page): Promise<void> {
  await inBothThemes(page, async (theme) => {
    await expectAccessible(page, theme === "dark" ? ["color-contrast"] : undefined);
  });
}

/** Makes the window as high as the page. */
export async function inAllViews(page: Page, check: (view: string) => Promise<void>): Promise<void> {
  for (const width of widths) {
    await page.setViewportSize({ width, height: 900 });
    // Charts and the map adapt to the width after a moment.
    await page.waitForTimeout(300);
    const hidden = await page.evaluate<number>(
      "Math.max(0, ...[...document.querySelectorAll('main')].map((main) => main.scrollHeight - main.clientHeight))",
    );
    await page.setViewportSize({ width, height: 900 + hidden });
    await inBothThemes(page, async (theme) => await check(`${width}-${theme}`));
  }
}
