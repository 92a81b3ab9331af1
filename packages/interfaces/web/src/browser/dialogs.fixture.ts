import type { Locator, Page } from "playwright-core";
import type { ServiceFixture } from "./service.fixture.ts";

export interface DialogPlace {
  readonly name: string;
  readonly address: string;
  readonly open?: (page: Page) => Promise<void>;
  /** Enters what the main button needs. */
  readonly fill?: (dialog: Locator) => Promise<void>;
  /** The dialog changes nothing. */
  readonly isPassive?: true;
}

const press =
  (...names: readonly (string | RegExp)[]) =>
  async (page: Page): Promise<void> => {
    for (const name of names) await page.getByRole("button", { name }).first().click();
  };

const type =
  (texts: Readonly<Record<string, string>>) =>
  async (dialog: Locator): Promise<void> => {
    for (const [label, text] of Object.entries(texts)) await dialog.getByLabel(label, { exact: true }).fill(text);
  };

/** @param service must run a simulated cluster. Gets a host without VMs, a user and a VM that is off. */
export async function everyDialog({ client }: ServiceFixture): Promise<readonly DialogPlace[]> {
  const options = { signal: AbortSignal.timeout(60_000) };
  await client.call("hosts.add", { body: { uri: "qemu+ssh://root@hedy/system" } }, options);
  const body = { name: "vera", role: "viewer", password: "look but do not touch" } as const;
  await client.call("users.add", { body }, options);
  await client.call("vms.power", { params: { id: "web-02" }, body: { action: "power-off" } }, options);
  return [
    {
      name: "search",
      address: "/hosts",
      open: async (page) => await page.keyboard.press("Control+k"),
      isPassive: true,
    },
    { name: "shortcuts", address: "/hosts", open: async (page) => await page.keyboard.press("?"), isPassive: true },
    { name: "pause", address: "/hosts", open: press("Pause automation") },
    {
      name: "add-host",
      address: "/hosts?add=yes",
      fill: type({ "Host name or address": "qemu+ssh://root@joan/system" }),
    },
    { name: "add-switch", address: "/switches?add=yes", fill: type({ Name: "leaf1", Community: "public" }) },
    {
      name: "add-power-control",
      address: "/hosts/hedy?power=add",
      fill: type({ Address: "127.0.0.1", User: "root", Password: "secret" }),
    },
    {
      name: "add-manager",
      address: "/managers?add=yes",
      fill: connectManager,
    },
    { name: "migration-address", address: "/hosts/hedy?address=10.20.0.99" },
    { name: "maintenance", address: "/hosts", open: selected("Select ada", "Enter maintenance mode") },
    { name: "standby", address: "/power", open: pressInRow(/^hedy /, "Test wake-up") },
    {
      name: "level",
      address: "/cluster",
      open: press("Change mode of balancing"),
      fill: async (dialog) => await dialog.getByRole("radio", { checked: false }).last().click(),
    },
    { name: "update", address: "/updates?start=yes" },
    { name: "pool", address: "/cluster?pool=%2B", fill: type({ Name: "gold" }) },
    { name: "fix", address: "/fabric?fix=critical" },
    { name: "reboot", address: "/vms/web-01?ask=reboot" },
    { name: "power-several", address: "/vms", open: selected("Select all on this page", /^Power/, "Reboot") },
    {
      name: "user",
      address: "/settings?show=users",
      open: pressInRow(/^vera /, "Edit"),
      fill: type({ "New password": "look and touch it too" }),
    },
    { name: "remove-user", address: "/settings?show=users", open: pressInRow(/^vera /, "Remove") },
    { name: "start", address: "/vms/web-02", open: press(/^Start$/) },
    { name: "move-disk", address: "/storage?show=disks", open: chooseInRow(/web-01/, "Move disk …") },
    { name: "drain-pool", address: "/storage", open: chooseInRow(/./, "Move all disks …") },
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

const chooseInRow =
  (row: RegExp, name: string) =>
  async (page: Page): Promise<void> => {
    await page
      .getByRole("row", { name: row })
      .getByRole("button", { name: /^Actions/ })
      .first()
      .click();
    await page.getByRole("menuitem", { name }).click();
  };

/** The browser answers the question about the certificate, so no manager is needed. */
async function connectManager(dialog: Locator): Promise<void> {
  const json = { product: "proxmox", url: "https://pve.test:8006", fingerprint: "AB:CD", isSigned: true };
  await dialog.page().route(/\/api\/v1\/manager-identity/, async (route) => await route.fulfill({ json }));
  await dialog.getByLabel("Address").fill(json.url);
  await dialog.getByRole("button", { name: "Connect" }).click();
  await dialog.getByLabel("API token").fill("trunkline@pve!controller=secret");
}
