/** Hangs the libvirtd of h2, and calls every read-only operation of the table before the controller has noticed it. */
import { operationIds, operations } from "@trunkline/api";
import type { Operation, OperationId } from "@trunkline/api";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bearer, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
beforeAll(async () => {
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  service = await startService({
    failover,
    host: { power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }] },
  });
  await service.pass(120_000);
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
});

const table: Readonly<Record<OperationId, Operation>> = operations;
const reads = operationIds.filter((id) => table[id].acts === "no" && id !== "events.follow");

/** These operations need an address outside the cluster, and ask none of its hosts. */
const ofOthers = new Set<OperationId>(["ssh.test", "power-controls.certificate", "managers.identify"]);
const queries: Partial<Record<OperationId, string>> = {
  "search.find": "text=h2",
  "fabric.history": "port=h2/up0",
  "fabric.curves": "task=move:none",
  "accounts.begin-login": "returnTo=/",
};

async function waitOf(id: OperationId): Promise<number> {
  const vm = service.controller.cluster.snapshot().vms.find(({ host }) => host === "h2")?.id ?? "";
  const path = table[id].path.replace(":name", "h2").replace(":other", "h3").replace(":id", vm);
  const beganMs = service.virtualMs();
  const answer = await service.app.inject({
    url: `${path}?${queries[id] ?? ""}`,
    headers: bearer(service.tokens.admin),
  });
  expect(answer.statusCode, `the answer: ${answer.body}`).not.toBe(500);
  return service.virtualMs() - beganMs;
}

it.each(reads.filter((id) => table[id].asksHosts !== true))("%s does not wait for the host", async (id) => {
  service.cluster.hangDaemon("h2");
  expect(await waitOf(id)).toBe(0);
  expect(service.controller.cluster.snapshot().hosts.map(({ reach }) => reach.kind)).toEqual(["up", "up", "up"]);
});

/** The next survey begins within 10 s and gives up after 5 s. The healthy hosts need the rest. */
const noticedMs = 20_000;

it.each(reads.filter((id) => table[id].asksHosts === true && !ofOthers.has(id)))(
  "%s waits only until the host is found unreachable",
  async (id) => {
    service.cluster.startDaemon("h2");
    await service.pass(60_000);
    service.cluster.hangDaemon("h2");
    expect(await waitOf(id)).toBeLessThan(noticedMs);
  },
);
