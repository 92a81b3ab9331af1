/** Tests login and logout with an OpenID provider in a real browser. */
import { expect, test } from "vitest";
import { expectAccessible, openPage, startBrowser } from "./browser.fixture.ts";
import { startService } from "./service.fixture.ts";

interface Provider extends AsyncDisposable {
  readonly issuer: string;
}

/** The controller's test provider. It belongs to another package, so it is imported by URL. */
const fixture = new URL("../../../../service/adapters/src/login/provider.fixture.ts", import.meta.url).href;

test("users log in with the provider, and a logout applies to all tabs", async () => {
  const { startProvider } = (await import(fixture)) as { startProvider: (person: object) => Promise<Provider> };
  await using provider = await startProvider({ sub: "1", preferred_username: "grace", groups: ["admin"] });
  const config = JSON.stringify({
    login: { oidc: { issuer: provider.issuer, clientId: "public", name: "Example ID" } },
  });
  await using service = await startService("simulated", { config });
  const browser = await startBrowser();
  try {
    await using open = await openPage(browser, service);
    const { page, faults } = open;
    await page.goto("/hosts?sort=name");
    const button = page.getByRole("button", { name: "Log in with Example ID" });
    await button.waitFor();
    await expectAccessible(page);
    await button.click();
    await page.getByRole("heading", { name: "Hosts" }).waitFor();
    expect(page.url()).toBe(`${service.url}/hosts?sort=name`);
    const other = await page.context().newPage();
    await other.goto(`${service.url}/settings?show=users`);
    await other.getByRole("cell", { name: "OpenID provider" }).waitFor();
    await expectAccessible(other);
    await page.getByRole("button", { name: "grace", exact: true }).click();
    await page.getByRole("menuitem", { name: "Log out" }).click();
    await page.getByText("Log in with a token").waitFor();
    await other.getByText("Log in with a token").waitFor();
    // Only the redirect to the provider may leave the service's origin.
    const elsewhere = `a request left for ${provider.issuer}/authorize?`;
    expect(faults.filter((fault) => !fault.startsWith(elsewhere))).toEqual([]);
  } finally {
    await browser.close();
  }
});
