/** Holds each kind of task in each of its phases, and reads the pages of its VMs and hosts. */
import { hostName, taskId } from "@trunkline/model";
import type { MoveId, Refusal, TaskRecord } from "@trunkline/model";
import { logIn, openPage, startBrowser, visit, savePicture } from "@trunkline/web/testing";
import type { OpenPage } from "@trunkline/web/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { everyWork, phasesOf } from "./testing/task-phases.fixture.ts";
import { startVirtualService } from "./testing/virtual-service.fixture.ts";
import type { VirtualService } from "./testing/virtual-service.fixture.ts";

type Page = OpenPage["page"];

let browser: Awaited<ReturnType<typeof startBrowser>>;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(async () => await browser.close());

const call = () => ({ signal: AbortSignal.timeout(60_000) });
const safeText = "You can service it or power it off";
const vmButtons = {
  start: "Start",
  shutdown: "Shut down",
  reboot: "Reboot",
  reset: "Reset",
  suspend: "Suspend",
  resume: "Resume",
  "power-off": "Power off",
  console: "Console",
  migrate: "Migrate",
} as const;

const isEnabled = async (page: Page, name: string | RegExp): Promise<boolean> =>
  (await page.getByRole("main").getByRole("button", { name, exact: true, disabled: false }).count()) > 0;

const expectButton = async (page: Page, name: string | RegExp, refusal: Refusal | null): Promise<void> =>
  await expect.poll(async () => [name, await isEnabled(page, name)]).toEqual([name, refusal === null]);

const taskText = async (page: Page): Promise<string> =>
  (await page.getByRole("region", { name: "Current task" }).getByRole("link").allTextContents()).join();

/** Returns the open tasks, and the ended migrations that stay on the pages until the hosts have been observed again. */
async function shownTasks({ controller: { tasks, moves } }: VirtualService): Promise<readonly TaskRecord[]> {
  const ended = [...moves.unfinished.running.values()].filter(({ ends }) => ends !== undefined);
  return [...(await tasks.open(100)), ...(await tasks.stored(ended.map(({ request }) => taskId("move", request.id))))];
}

async function checkVm(service: VirtualService, page: Page, open: readonly TaskRecord[]): Promise<void> {
  const { client, cluster, controller } = service;
  const { vm } = await client.call("vms.show", { params: { id: "vm1" } }, call());
  const { task, actions } = vm.activity;
  await visit(page, `/vms/${vm.id}`);
  const own = open.filter(({ object }) => object?.id === vm.id);
  const possible = own.length > 0 ? own.map(({ id }) => id) : [...open.map(({ id }) => id), undefined];
  expect(possible).toContain(task?.id);
  const move = controller.moves.unfinished.all().find((request) => request.vm === vm.id);
  expect(task?.text ?? "").toContain(move === undefined ? "" : `from ${move.source} to ${move.target}`);
  // The controller learns of a switch-over or a restart some milliseconds later.
  const [runsOn = "h1"] = cluster.runningOn("vm1");
  const isSwitching = task?.kind === "failover" || (await isPastCopy(service, move?.id));
  expect(isSwitching ? [runsOn, move?.source ?? "h1"] : [runsOn]).toContain(vm.host);
  await page.getByRole("region", { name: "Summary" }).getByRole("link", { name: vm.host, exact: true }).waitFor();
  await expect.poll(async () => await taskText(page)).toBe(task?.text ?? "");
  for (const [action, name] of Object.entries(vmButtons))
    await expectButton(page, name, actions[action as keyof typeof vmButtons]);
}

async function isPastCopy({ controller }: VirtualService, id: MoveId | undefined): Promise<boolean> {
  const phase = id && (await controller.moves.find(id)).state.phase;
  return phase !== undefined && !["queued", "beginning", "preparing", "copying"].includes(phase);
}

/** Returns whether the records of the open tasks name the host. */
function isWorking({ controller }: VirtualService, host: string, open: readonly TaskRecord[]): boolean {
  const updated = controller.updates.newest?.hosts.find((one) => one.host === host);
  return (
    open.some(({ object }) => object?.id === host) ||
    controller.moves.unfinished.all().some(({ source, target }) => source === host || target === host) ||
    (updated !== undefined && updated.phase !== "done")
  );
}

async function checkHost(service: VirtualService, page: Page, host: string, open: readonly TaskRecord[], name: string) {
  const { activity } = await service.client.call("hosts.show", { params: { name: hostName(host) } }, call());
  const { task, actions, powerOff } = activity;
  if (!isWorking(service, host, open) && task === null) return;
  expect(open.map(({ id }) => id)).toContain(task?.id);
  expect(powerOff.isSafe).toBe(false);
  await visit(page, `/hosts/${host}`);
  await expect.poll(async () => await taskText(page)).toBe(task?.text);
  await page
    .getByRole("region", { name: "VMs", exact: true })
    .getByText(/^All \d+$/)
    .waitFor();
  expect(await page.getByText(safeText).count()).toBe(0);
  await savePicture(page, `${name} ${host}`);
  await visit(page, `/hosts/${host}/maintenance`);
  await expectButton(page, /^(Exit maintenance mode|Cancel evacuation)$/, actions["exit-maintenance"]);
  const { maintenance } = await service.client.call("maintenance.show", { params: { name: hostName(host) } }, call());
  if (maintenance !== "no") await page.getByText(powerOff.advice).waitFor();
  expect(await page.getByText(safeText).count()).toBe(0);
  await savePicture(page, `${name} ${host} maintenance`);
}

test.each(everyWork)("the pages are right in each phase of a $name", async (work) => {
  await using service = await startVirtualService(work.spec, 1);
  await using opened = await openPage(browser, service);
  const { page, faults } = opened;
  await logIn(page, service.token, "/rules");
  const phases: string[] = [];
  await service.frozen(async () => {
    for await (const phase of phasesOf(service, work)) {
      phases.push(phase);
      const open = await shownTasks(service);
      // A new visit drops the answers that the pages have cached in an earlier phase.
      await page.goto("/rules");
      await page.getByRole("heading", { level: 1 }).waitFor();
      const name = `${work.name} ${phases.length} ${phase}`;
      await checkVm(service, page, open);
      await savePicture(page, `${name} vm1`);
      for (const host of ["h1", "h2", "h3"]) await checkHost(service, page, host, open, name);
    }
  });
  expect(phases).not.toEqual([]);
  expect(faults).toEqual([]);
});
