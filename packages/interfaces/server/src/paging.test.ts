/** Lists in pages must contain all items once and in order, even if something changes between two pages. */
import { createClient } from "@trunkline/api";
import type { VmSortKey } from "@trunkline/api";
import type { VmObservation } from "@trunkline/model";
import { afterEach, describe, expect, it } from "vitest";
import type { VmSpec } from "@trunkline/simulator";
import { hostName } from "@trunkline/model";
import { simulatedVms } from "./controller.fixture.ts";
import { startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";
import type { Role } from "@trunkline/model";

let service: ServiceFixture;
const start = async (vms: readonly VmSpec[]): Promise<void> => {
  service = await startService({ vms });
};
afterEach(async () => {
  await service[Symbol.asyncDispose]();
});

const client = (role: Role) => createClient({ transport: service.direct(role) });
const signal = new AbortController().signal;

interface Page<T> {
  readonly items: readonly T[];
  readonly nextCursor: string | null;
}

async function readAllPages<T>(
  page: (cursor: { readonly cursor?: string }) => Promise<Page<T>>,
  between = async (): Promise<void> => undefined,
) {
  const items: T[] = [];
  for (let cursor: { readonly cursor?: string } | null = {}; cursor !== null;) {
    const found: Page<T> = await page(cursor);
    items.push(...found.items);
    cursor = found.nextCursor === null ? null : { cursor: found.nextCursor };
    await between();
  }
  return items;
}

describe("pages of VMs", () => {
  const vms = async (query: object, between?: () => Promise<void>): Promise<readonly VmObservation[]> => {
    const { call } = client("viewer");
    return await readAllPages(
      async (cursor) => await call("vms.list", { query: { ...query, ...cursor } }, { signal }),
      between,
    );
  };

  it.each(["name", "host", "power", "memoryMiB", "cpuUsedRatio"] satisfies readonly VmSortKey[])(
    "sorted by %s in both directions contain each VM once",
    async (sort) => {
      await start(simulatedVms(100));
      // A load is the difference between two surveys. That of a stopped VM stays unknown.
      await service.plane.cluster.refresh(signal);
      const up = await vms({ sort, limit: 7 });
      const down = await vms({ sort, limit: 9, order: "descending" });
      expect(new Set(up.map(({ id }) => id)).size).toBe(100);
      expect(down).toEqual(up.toReversed());
      const values = up.map((vm) => vm[sort] ?? Number.NEGATIVE_INFINITY);
      expect(values.every((value, index) => index === 0 || (values[index - 1] ?? "") <= value)).toBe(true);
    },
  );

  it("combine filters, and report the number of matches", async () => {
    await start(simulatedVms(100));
    const { call } = client("viewer");
    const page = await call(
      "vms.list",
      { query: { host: hostName("h1"), name: "VM-0000", power: "running", limit: 2 } },
      { signal },
    );
    expect(page.items.map(({ name }) => name)).toEqual(["vm-00003", "vm-00006"]);
    expect(page.total).toBe(3);
    expect((await vms({ host: "h9" })).length).toBe(0);
  });

  it("finds VMs by name, MAC address and UUID, and lists their names without pages", async () => {
    await start(simulatedVms(300));
    const { call } = client("viewer");
    const namesFor = async (text: string): Promise<readonly string[]> =>
      (await call("vms.names", { query: { text } }, { signal })).items.map(({ name }) => name);
    expect(await namesFor("VM-00017")).toEqual(["vm-00017"]);
    const { id, nics } = service.cluster.vm("vm-00017");
    expect(await namesFor(nics[0]?.mac.replaceAll(":", "-") ?? "")).toEqual(["vm-00017"]);
    expect(await namesFor(id.slice(-17))).toEqual(["vm-00017"]);
    // All MAC addresses contain these characters, but only three names.
    expect(await namesFor("52")).toEqual(["vm-00052", "vm-00152", "vm-00252"]);
    expect(await namesFor(id.slice(0, 4))).toEqual([]);
    expect((await call("vms.names", {}, { signal })).items).toHaveLength(300);
  });

  it("contain each VM once, even if VMs come and go between pages", async () => {
    // Transient VMs exist only while they run. All of these are sorted before the cursor.
    const transient = simulatedVms(13).map((vm, index) => ({
      ...vm,
      name: `aa-${index}`,
      persistent: false,
      isStopped: index > 0,
    }));
    await start([...simulatedVms(50), ...transient]);
    let started = 0;
    const found = await vms({ limit: 5 }, async () => {
      started += 1;
      if (started === 1) service.cluster.stopVm("aa-0");
      else service.cluster.startVm(`aa-${started}`, "h1");
      await service.plane.cluster.refresh(signal);
    });
    expect(await vms({ name: "aa-" })).toHaveLength(started - 1);
    const names = found.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(names.filter((name) => name.startsWith("vm-"))).toHaveLength(50);
  });

  it("refuse a cursor that belongs to another order", async () => {
    await start(simulatedVms(2));
    const { call } = client("viewer");
    const { nextCursor } = await call("vms.list", { query: { limit: 1 } }, { signal });
    const query = { limit: 1, sort: "host", cursor: nextCursor ?? "" } as const;
    await expect(call("vms.list", { query }, { signal })).rejects.toMatchObject({ code: "request.invalid" });
  });

  it("a VM in migration is shown with both copies", async () => {
    await start(simulatedVms(2));
    const one = service.cluster.vm("vm-00001");
    await client("operator").call("moves.create", { body: { vm: one.name, target: "h3" } }, { signal });
    const copyCount = () => service.plane.cluster.snapshot().vms.filter(({ id }) => id === one.id).length;
    for (let turn = 0; turn < 300 && copyCount() < 2; turn += 1) {
      await service.pass(100);
      await service.plane.cluster.refresh(signal);
    }
    const { copies } = await client("viewer").call("vms.show", { params: { id: one.id.toUpperCase() } }, { signal });
    expect(copies.map(({ host }) => host)).toEqual(["h2", "h3"]);
  });
});

it("migrations are listed newest first, and the audit log contains their requests", async () => {
  const vms = simulatedVms(12).map((vm) => ({ ...vm, host: "h1", isStopped: false }));
  await start(vms);
  const { call } = client("admin");
  for (const { name } of vms) await call("moves.create", { body: { vm: name, target: "h3" } }, { signal });
  const moves = await readAllPages(
    async (cursor) => await call("moves.list", { query: { limit: 5, ...cursor } }, { signal }),
  );
  expect(moves.map(({ request }) => request.vmName)).toEqual(vms.map(({ name }) => name).toReversed());
  const actions = await readAllPages(
    async (cursor) => await call("audit.list", { query: { limit: 5, ...cursor } }, { signal }),
  );
  expect(actions).toHaveLength(12);
  const later = await call("audit.list", { query: { since: "2100-01-01T00:00:00+01:00" } }, { signal });
  expect(later.items).toEqual([]);
  expect(actions[0]?.subject).toBe("vm-00011 h3");
});
