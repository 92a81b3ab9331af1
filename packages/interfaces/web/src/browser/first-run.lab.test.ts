/**
 * A new user goes from an empty controller to a migration and an evacuation, with the pages and the consoles of the hosts
 * only. Controller and browser run on the administrator's machine, which has no ssh key and knows no host.
 * With TRUNKLINE_PICTURES=FOLDER, the test saves a picture of each step.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { setup as buildPages } from "./build-pages.ts";
import { expectAccessible, findBrowser, hasBrowser, openPage, settled } from "./browser.fixture.ts";
import { administratorsNetwork } from "./lab-network.fixture.ts";
import { inAllViews } from "./views.fixture.ts";

const lab = `first-${process.pid}`;
const root = join(import.meta.dirname, "../../../../..");
const trunkline = async (...words: string[]): Promise<string> =>
  (await promisify(execFile)(join(root, "trunkline"), ["--lab", lab, ...words])).stdout;
const on = async (machine: string, script: string): Promise<string> =>
  (await trunkline("lab", "run", machine, "--", "sh", "-ec", script)).trim();
const slowly = { timeout: 300_000 };

describe.skipIf(process.getuid?.() !== 0 || !hasBrowser())("the first run (requires root and chromium)", () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-first-run-"));
  const { file, runsDuringTest, offerRedfish, launch } = administratorsNetwork(lab, folder);

  beforeAll(async () => {
    const topology = readFileSync(join(root, "testing/lab/topologies/linux-hosts.yaml"), "utf8");
    await buildPages();
    await trunkline("lab", "up", file("hosts.yaml", topology.replace("- name: kvm2\n", "$&    bmc: true\n")));
    // With a management controller, kvm2 counts as another machine, so the folder of the disks must be declared as shared.
    for (const host of ["kvm1", "kvm2"])
      await on(host, `echo 'shared_filesystems = [ "/srv/vms" ]' >>/etc/libvirt/qemu.conf`);
  }, 900_000);

  afterAll(async () => {
    await trunkline("lab", "down");
    rmSync(folder, { recursive: true });
  });

  test(
    "administrator, hosts, a switch, a power control, a migration and an evacuation",
    { timeout: 1_500_000 },
    async () => {
      await on("adm", "rm /root/.ssh/*; trunkline serve --detach");
      const token = await on("adm", "cat /root/.local/state/trunkline/first-admin-token");
      const agent = file("snmpd.conf", "rocommunity first-run 127.0.0.1\n");
      runsDuringTest(`env SNMP_PERSISTENT_DIR=${folder} snmpd -f -C -c ${agent} -I -smux 127.0.0.1:1161`);
      const redfish = offerRedfish("kvm2");
      await using browser = await launch(findBrowser());
      await using open = await openPage(browser, { url: "http://127.0.0.1:8440" });
      const { page, faults } = open;
      const dialog = page.getByRole("dialog");
      const click = async (name: string | RegExp, within = page.locator("body")) =>
        await within.getByRole("button", { name, exact: true, disabled: false }).click(slowly);
      const follow = async (name: string) => await page.getByRole("link", { name, exact: true }).first().click();
      const fill = async (label: string, text: string) => await page.getByLabel(label, { exact: true }).fill(text);
      const step = async (name: string): Promise<void> => {
        await expectAccessible(page);
        const pictures = process.env["TRUNKLINE_PICTURES"];
        if (pictures === undefined) return;
        await inAllViews(
          page,
          async (view) => void (await page.screenshot({ path: join(pictures, `${name}-${view}.png`) })),
        );
      };
      const shownCommand = async (region: string): Promise<string> =>
        (await dialog.getByRole("region", { name: region }).locator(".tl-code code").textContent()) ?? "";

      await page.goto("/");
      await fill("Token", token);
      await step("login");
      await click("Log in");
      await fill("Username", "alice");
      for (const label of ["Password", "Repeat the password"]) await fill(label, "a long enough password");
      await step("administrator");
      await click("Create administrator");
      await page.getByText("A migration needs two hosts").waitFor();
      await step("first-steps");

      await follow("Add host");
      for (const host of ["kvm1", "kvm2"]) {
        await fill("Host name or address", `root@${host}`);
        await click("Add host", dialog);
        const [, fingerprint = "none"] = (await on(host, await shownCommand("Fingerprint"))).split(" ");
        await dialog.getByText(fingerprint).waitFor();
        await dialog.getByRole("checkbox").check();
        if (host === "kvm1") {
          await click("Create key");
          await dialog.getByText("logs in with this key").waitFor();
          await step("add-host");
          await click("Add host", dialog);
          await dialog.getByText("does not let the controller log in as root yet").waitFor();
          await step("add-host-refused");
        }
        await on(host, await shownCommand("Key of the controller"));
        await click("Add host", dialog);
        await page
          .getByRole("table", { name: `Interfaces of ${host}` })
          .getByText("br-vm")
          .first()
          .waitFor(slowly);
        await follow(host === "kvm1" ? "Add another host" : "first steps");
      }

      await page.getByText("Other steps").click();
      await page.getByText(/storage lease for kvm1 and kvm2$/).waitFor();
      await step("remaining-steps");
      await follow("Add switch");
      await fill("Name", "lab-switch");
      await fill("Address (optional)", "127.0.0.1");
      await fill("Port (optional)", "1161");
      await fill("Community", "wrong");
      await click("Test and add");
      await dialog.locator(".pf-m-danger").waitFor();
      await step("add-switch");
      await fill("Community", "first-run");
      await click("Test and add");
      await dialog.getByText("lab-switch answers").waitFor();
      await step("switch-added");
      await click("Show ports");
      await page.getByRole("row", { name: /^eno1 Up/ }).waitFor(slowly);
      await step("switch");
      await click("Remove");
      await click("Remove", dialog);
      await page.getByRole("heading", { name: "Switches", level: 1 }).waitFor();

      for (const host of ["kvm1", "kvm2"]) {
        await page.goto(`/hosts/${host}`);
        await click("Add power control");
        await dialog.getByLabel("Method").selectOption("redfish");
        await fill("Address", redfish.address);
        await fill("User", redfish.user);
        await fill("Password", redfish.password);
        await click("Test and add");
        await dialog.getByRole("checkbox").check();
        await click("Test and add");
        await page
          .getByText(host === "kvm1" ? "controls the power of another host" : "reports that kvm2 is on")
          .waitFor();
        await settled(page);
        await step(`power-control-${host}`);
      }
      await click("Test");
      await page.getByText("reports that kvm2 is on").waitFor();

      await follow("Overview");
      await page.getByText("Other steps").click();
      await page.getByText(/storage lease for kvm1$/).waitFor();
      await page.goto("/vms");
      await follow("app1");
      await click("Migrate");
      await page.getByRole("button", { name: "Migrate to kvm2", disabled: false }).waitFor(slowly);
      await step("migrate");
      await click("Migrate to kvm2");
      await page.getByText("Completed", { exact: true }).first().waitFor(slowly);
      await step("migration");

      await follow("Hosts");
      await follow("kvm1");
      await click("Maintenance mode");
      await page.getByRole("table", { name: "Planned migrations" }).waitFor(slowly);
      await step("maintenance");
      await click("Enter maintenance mode");
      await page.getByText("kvm1 is in maintenance mode").waitFor(slowly);
      expect((await on("kvm2", "virsh list --name")).split("\n").toSorted()).toEqual(["app1", "app2"]);
      expect(faults).toEqual([]);
    },
  );
});
