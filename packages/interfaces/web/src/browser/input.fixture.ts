/** Two ways to operate a page: with the keyboard only, moving the focus with Tab, or with the mouse. */
import type { Locator, Page } from "playwright-core";

export interface InputDevice {
  readonly press: (what: Locator) => Promise<void>;
  readonly write: (where: Locator, text: string) => Promise<void>;
  /** Selects an option by its text. */
  readonly choose: (where: Locator, option: string) => Promise<void>;
  readonly tick: (box: Locator) => Promise<void>;
  /** Moves a slider to its maximum. */
  readonly push: (slider: Locator) => Promise<void>;
}

/**
 * Maximum number of Tab presses. No page has more controls, so a control that is not focused by then is unreachable.
 */
const controlsMost = 600;

export function keyboardOf(page: Page): InputDevice {
  const { keyboard } = page;
  const reach = async (what: Locator): Promise<void> => {
    // A disabled button takes the focus, but ignores Enter. A click of Playwright waits in the same way.
    await what.and(page.locator(':not(:disabled, [aria-disabled="true"])')).waitFor();
    const reached = what.and(page.locator(":focus"));
    for (let steps = 0; steps < controlsMost; steps += 1) {
      if ((await reached.count()) > 0) return;
      await keyboard.press("Tab");
    }
    throw new Error(`the keyboard does not reach ${String(what)}`);
  };
  return {
    press: async (what) => {
      await reach(what);
      await keyboard.press("Enter");
    },
    write: async (where, text) => {
      await reach(where);
      await keyboard.type(text);
    },
    choose: async (where, option) => {
      await reach(where);
      await keyboard.type(option);
    },
    tick: async (box) => {
      await reach(box);
      await keyboard.press("Space");
    },
    push: async (slider) => {
      await reach(slider);
      await keyboard.press("End");
    },
  };
}

export function mouseOf({ keyboard }: Page): InputDevice {
  return {
    press: async (what) => await what.click(),
    write: async (where, text) => {
      await where.click();
      await keyboard.type(text);
    },
    choose: async (where, option) => void (await where.selectOption({ label: option })),
    tick: async (box) => await box.click(),
    push: async (slider) => {
      const box = await slider.boundingBox();
      if (box === null) throw new Error("the slider is not in sight");
      await slider.click({ position: { x: box.width - 1, y: box.height / 2 } });
    },
  };
}

/** The entry of the navigation under which a screen is a tab. */
const sections: Readonly<Record<string, string>> = {
  Balancing: "Automation",
  Standby: "Automation",
  Rules: "Automation",
  "Tasks and events": "Activity",
};

export async function navigateTo(page: Page, press: (target: Locator) => Promise<void>, name: string): Promise<void> {
  const follow = async (navigation: string, link: string): Promise<void> =>
    await press(page.getByRole("navigation", { name: navigation }).getByRole("link", { name: link, exact: true }));
  await follow("Screens", sections[name] ?? name);
  if (name in sections) await follow("Tabs", name);
}
