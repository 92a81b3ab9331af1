/**
 * Breaks and repairs real hosts while the Overview stays open. Map, list, `status` and a webhook must agree without a
 * reload. Prints how long that takes after the controller knows. TRUNKLINE_PICTURES names a folder for screenshots.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { Alarm, ClusterEvent, ClusterProblem } from "@trunkline/model";
import { buildPages, hasBrowser, logIn, openPage, startBrowser } from "@trunkline/web/testing";
import type { OpenPage } from "@trunkline/web/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const name = `pr${process.pid}`;
const pictures = process.env["TRUNKLINE_PICTURES"];
/** Shorter than the interval at which the page would ask by itself. */
const withoutPolling = { timeout: 20_000, interval: 50 };

describe.runIf(process.getuid?.() === 0 && hasBrowser())("one list of problems", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-problems-"));
  const received = new Set<string>();
  const receiver = createServer((request, response) => {
    void json(request).then((body) => {
      const { raised, ended } = body as Record<"raised" | "ended", readonly Alarm[]>;
      for (const { id } of raised) received.add(id);
      for (const { id } of ended) received.delete(id);
      return response.end();
    });
  });
  let lab: Lab;
  let service: RunningService;
  let browser: Awaited<ReturnType<typeof startBrowser>>;
  let open: OpenPage;

  const command = async (...words: string[]) =>
    await new RunningCommand([...words, "--json", "--lab", name, "--state", state]).ended;

  async function onSwitch(line: string): Promise<string> {
    const [file = "", ...words] = [...lab.machineCommand("sw"), ...line.split(" ")];
    return (await promisify(execFile)(file, words)).stdout;
  }

  async function next(isMatch: (event: ClusterEvent) => boolean): Promise<void> {
    const earlier = new Set(service.events);
    await service.saw((event) => !earlier.has(event) && isMatch(event));
  }

  /** @param marked the hosts that the map shows as faulty. */
  async function expectAgreement(what: string, wanted: RegExp | undefined, marked: readonly string[]): Promise<void> {
    const { page } = open;
    const beganMs = performance.now();
    const shown = async () => {
      const { items } = await service.client.call("alarms.list", {}, service.asked());
      const [list = "", ...hosts] = await page.evaluate<string[]>(`[
        document.querySelector(".tl-troubles")?.textContent.toLowerCase() ?? "",
        ...[...document.querySelectorAll('.tl-device[data-device^=kvm]:is([data-trouble], [data-kind=missing])')].map((one) => one.dataset.device),
      ]`);
      return {
        isExpected: wanted === undefined ? items.length === 0 : items.some(({ title }) => wanted.test(title)),
        notListed: items.filter(({ title }) => !list.includes(title.toLowerCase())),
        isListEmpty: !/warning|critical/.test(list),
        isSent: received.size === items.length && items.every(({ id }) => received.has(id)),
        hosts,
      };
    };
    const agreed = { isExpected: true, notListed: [], isListEmpty: wanted === undefined, isSent: true, hosts: marked };
    await expect.poll(shown, withoutPolling).toEqual(agreed);
    process.stdout.write(`${what}: map, list and webhook agree after ${Math.round(performance.now() - beganMs)} ms\n`);
    const { problems } = (await command("status")).json as { readonly problems: readonly ClusterProblem[] };
    const titles = problems.flatMap(({ title, isAlarm }) => (isAlarm ? [title] : []));
    expect(titles.join("\n")).toMatch(wanted ?? /^$/);
    if (pictures !== undefined) await page.screenshot({ path: join(pictures, `${what.replaceAll(" ", "-")}.png`) });
  }

  const reach = async (host: string, kind: string): Promise<void> =>
    await next((event) => event.kind === "host-reach" && event.host === host && event.reach.kind === kind);

  beforeAll(async () => {
    await buildPages();
    lab = await releaseLab({ name, topology: linuxHosts, folder: state, hosts: { bmc: true } });
    await once(receiver.listen(0, "127.0.0.1"), "listening");
    const webhook = { url: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/` };
    // The hosts share this machine's processors and memory, whose load is no subject here.
    const alarms = { webhook, holdMs: 0, hostCpuRatio: 1, hostMemoryRatio: 1 };
    writeFileSync(join(state, "config.json"), JSON.stringify({ alarms, failover: { automation: "automatic" } }));
    service = await startService({ state, args: ["--lab", name, "--config", join(state, "config.json")] });
    browser = await startBrowser();
    open = await openPage(browser, service, { width: 1_440, height: 900 });
    const { secret } = await service.client.call(
      "tokens.add",
      { body: { name: "ann", role: "admin" } },
      service.asked(),
    );
    await logIn(open.page, secret);
    await until(
      async () => (await service.client.call("failover.status", {}, service.asked())).verdict?.state === "good",
      () => JSON.stringify(service.events.slice(-5)),
    );
  }, labBuildMs);

  afterAll(async () => {
    await browser.close();
    await service.stopped();
    receiver.close();
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  test("a removed VLAN, and its repair", async () => {
    const master = (await onSwitch("ip -o link show kvm3-vm")).match(/master (\S+)/)?.[1] ?? "";
    await expectAgreement("healthy", undefined, []);
    await onSwitch("ip link set kvm3-vm nomaster");
    expect((await command("migrate", "app1", "--to", "kvm3")).json).toMatchObject({ outcome: "refused" });
    await expectAgreement("VLAN removed", /kvm3/, ["kvm3"]);
    await onSwitch(`ip link set kvm3-vm master ${master}`);
    await service.client.call("fabric.test", {}, service.asked());
    await expectAgreement("VLAN repaired", undefined, []);
  });

  test("a stopped libvirtd, and its start", async () => {
    await Promise.all([reach("kvm2", "unreachable"), lab.killLibvirtd("kvm2")]);
    await expectAgreement("libvirtd stopped", /kvm2/, ["kvm2"]);
    await Promise.all([reach("kvm2", "up"), lab.startLibvirtd("kvm2")]);
    await expectAgreement("libvirtd started", undefined, []);
    expect(open.faults).toEqual([]);
  });

  test("a host without power, whose VMs restart", async () => {
    const isRestarted = (event: ClusterEvent): boolean => event.kind === "vm-restart" && event.phase === "running";
    lab.switchPower("kvm1", "cut");
    await reach("kvm1", "unreachable");
    await expectAgreement("power cut", /kvm1/, ["kvm1"]);
    await service.saw(() => service.events.filter(isRestarted).length === 2);
    await expectAgreement("VMs restarted", /kvm1 has failed; 2 VMs restarted/, ["kvm1"]);
    const { items } = await service.client.call("vms.list", { query: {} }, service.asked());
    expect(items.map((vm) => vm.name).toSorted()).toEqual(["app1", "app2"]);
    expect(open.faults).toEqual([]);
  });
});
