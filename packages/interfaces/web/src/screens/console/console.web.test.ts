/** Tests consoles in the browser: input and output, roles, and the end of the login. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAccessible, openPage } from "../../browser/browser.fixture.ts";
import { setStage } from "../../browser/stage.fixture.ts";

const stage = setStage();
const requestTimeout = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(30_000) });

async function consoleOf(name: string, kind: string): Promise<string> {
  const { items } = await stage.service.client.call("vms.list", { query: { name } }, requestTimeout());
  return `/vms/${items[0]?.id ?? ""}/console?kind=${kind}`;
}

/** Pixels of the screen. They change when the guest answers. */
const picture = async (page: Page): Promise<string> =>
  await page.evaluate<string>("document.querySelector('.tl-console canvas').toDataURL()");

test("the serial console accepts input and shows output, and the audit log has its start and end", async () => {
  await using open = await stage.openAsAdmin(await consoleOf("web-01", "serial"));
  const { page, faults } = open;
  await page.getByText(/^Connected/).waitFor();
  await expectAccessible(page);
  await page.keyboard.type("ada\rhostname\r");
  await page.locator(".xterm-accessibility").getByText("web-01", { exact: true }).first().waitFor();
  // Release the keyboard, continue with Tab, and return to the console.
  const inside = page.locator(".tl-console__place :focus");
  await page.keyboard.press("Control+Alt");
  await page.getByRole("button", { name: "Return to console" }).and(page.locator(":focus")).waitFor();
  await page.keyboard.press("Tab");
  expect(await inside.count()).toBe(0);
  await page.keyboard.press("Shift+Tab");
  await page.keyboard.press("Enter");
  await inside.waitFor();
  await page.goto("/events?show=audit");
  const rows = page.getByRole("table", { name: "Audit log" }).getByRole("row", { name: /Open console/ });
  await rows.filter({ hasText: "serial opened" }).first().waitFor();
  await rows.filter({ hasText: "serial closed" }).first().waitFor();
  expect(faults).toEqual([]);
});

test("the VNC console accepts input and draws the output", async () => {
  await using open = await stage.openAsAdmin(await consoleOf("web-01", "vnc"));
  const { page, faults } = open;
  await page.getByText(/^Connected/).waitFor();
  await page.locator(".tl-console canvas").waitFor();
  const before = await picture(page);
  await page.keyboard.type("ada");
  await expect.poll(async () => (await picture(page)) !== before).toBe(true);
  await expectAccessible(page);
  expect(faults).toEqual([]);
});

test("a VNC screen with a password asks for it, and reports a wrong one", async () => {
  await using open = await stage.openAsAdmin("/events");
  const { page } = open;
  // VNC authentication (security type 2, RFC 6143, 7.2.2). This mock rejects every password.
  await page.routeWebSocket(/\/console\?/, (socket) => {
    const answers = [Buffer.of(1, 2), Buffer.alloc(16, 7), Buffer.of(0, 0, 0, 1, 0, 0, 0, 0)];
    socket.send(JSON.stringify({ state: "open" }));
    socket.onMessage(() => {
      const answer = answers.shift();
      if (answer !== undefined) socket.send(answer);
    });
    setTimeout(() => socket.send(Buffer.from("RFB 003.008\n")), 500);
  });
  // noVNC looks for the members of a socket in WebSocket.prototype. Playwright's mock has them one class higher.
  await page.addInitScript(
    "Object.defineProperties(WebSocket.prototype, Object.getOwnPropertyDescriptors(Object.getPrototypeOf(WebSocket.prototype)))",
  );
  await page.goto(await consoleOf("web-01", "vnc"));
  const dialog = page.getByRole("dialog", { name: "VNC password" });
  await dialog.waitFor();
  expect(await page.locator(".tl-console").getByRole("status", { includeHidden: true }).textContent()).toBe(
    "Connecting …",
  );
  await expectAccessible(page);
  await page.keyboard.type("secret");
  await page.keyboard.press("Enter");
  await page.getByText("Wrong VNC password").waitFor();
  await page.getByRole("button", { name: "Reconnect" }).click();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await page.getByText("No VNC password entered").waitFor();
  expect(await dialog.count()).toBe(0);
});

test("viewers get no console, and an open console ends with the login", async () => {
  const people = [
    { name: "vera", role: "viewer", password: "look but do not touch" },
    { name: "oleg", role: "operator", password: "moves what has to be moved" },
  ] as const;
  for (const body of people) await stage.service.client.call("users.add", { body }, requestTimeout());
  const address = await consoleOf("web-01", "serial");
  const logInAs = async (page: Page, { name, password }: (typeof people)[number]): Promise<void> => {
    await page.goto(address);
    await page.getByLabel("Username").fill(name);
    await page.getByLabel("Password").fill(password);
    await page.keyboard.press("Enter");
  };
  await using viewer = await openPage(stage.browser, stage.service);
  await logInAs(viewer.page, people[0]);
  await viewer.page.getByText("Consoles require the operator role").waitFor();
  expect(await viewer.page.locator(".tl-console").count()).toBe(0);
  await using operator = await openPage(stage.browser, stage.service);
  await logInAs(operator.page, people[1]);
  await operator.page.getByText(/^Connected/).waitFor();
  await stage.service.client.call("users.remove", { params: { name: "oleg" } }, requestTimeout());
  await operator.page.getByText(/your session has expired|your session has expired/i).waitFor();
});
