import type { Page } from "playwright-core";
import type { ServiceFixture } from "./service.fixture.ts";

export interface DialogPlace {
  readonly name: string;
  readonly address: string;
  readonly open?: (page: Page) => Promise<void>;
}

const press =
  (...names: readonly (string | RegExp)[]) =>
  async (page: Page): Promise<void> => {
    for (const name of names) await page.getByRole("button", { name }).first().click();
  };

/** @param service must run a simulated cluster. Gets a host without VMs and a user, whose dialogs need them. */
export async function everyDialog({ client }: ServiceFixture): Promise<readonly DialogPlace[]> {
  const options = { signal: AbortSignal.timeout(60_000) };
  await client.call("hosts.add", { body: { uri: "qemu+ssh://root@hedy/system" } }, options);
  const body = { name: "vera", role: "viewer", password: "look but do not touch" } as const;
  await client.call("users.add", { body }, options);
  return [
    { name: "search", address: "/hosts", open: async (page) => await page.keyboard.press("Control+k") },
    { name: "shortcuts", address: "/hosts", open: async (page) => await page.keyboard.press("?") },
    { name: "pause", address: "/hosts", open: press("Pause automation") },
    { name: "add-host", address: "/hosts?add=yes" },
    { name: "add-switch", address: "/switches?add=yes" },
    { name: "add-power-control", address: "/hosts/hedy?power=add" },
    { name: "maintenance", address: "/hosts", open: selected("Select ada", "Enter maintenance mode") },
    { name: "standby", address: "/power", open: pressInRow(/^hedy /, "Test wake-up") },
    { name: "level", address: "/cluster", open: press("Change mode of balancing") },
    { name: "update", address: "/updates?start=yes" },
    { name: "pool", address: "/cluster?pool=%2B" },
    { name: "fix", address: "/fabric?fix=critical" },
    { name: "reboot", address: "/vms/web-01?ask=reboot" },
    { name: "power-several", address: "/vms", open: selected("Select all on this page", /^Power/, "Reboot") },
    { name: "user", address: "/settings?show=users", open: pressInRow(/^vera /, "Edit") },
  ];
}

const selected =
  (box: string, ...names: readonly (string | RegExp)[]) =>
  async (page: Page): Promise<void> => {
    await page.getByLabel(box, { exact: true }).check();
    for (const name of names)
      await page.getByRole("button", { name }).or(page.getByRole("menuitem", { name })).last().click();
  };

const pressInRow =
  (row: RegExp, name: string) =>
  async (page: Page): Promise<void> =>
    await page.getByRole("row", { name: row }).getByRole("button", { name }).click();
