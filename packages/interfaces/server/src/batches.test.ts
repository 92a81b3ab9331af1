/** Migration of several VMs with one request: plan, batch, idempotency key, rights and audit log. */
import { afterEach, beforeEach, expect, it } from "vitest";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
beforeEach(async () => {
  service = await startService();
});
afterEach(async () => {
  await service[Symbol.asyncDispose]();
});

const body = {
  moves: [
    { vm: "vm-00001", target: "h3" },
    { vm: "vm-00002", after: ["vm-00001"] },
  ],
};

const post = async (payload: object, headers: Readonly<Record<string, string>> = {}, url = "/api/v1/batches") =>
  await service.app.inject({
    method: "POST",
    url,
    headers: { ...bearer(service.tokens.operator), ...headers },
    payload,
  });
const get = async (url: string) => await service.app.inject({ url, headers: bearer(service.tokens.viewer) });

it("errors of a batch refer to the request, not to a command line", async () => {
  const { title, detail, hint } = problemIn(await post({ moves: [...body.moves, { vm: "vm-00001" }] }));
  expect(detail).toContain("vm-00001");
  expect(title).toContain("request");
  expect(hint).toBe("Correct the problem in the message.");
});

it("a dry run returns a plan and changes nothing", async () => {
  const answer = await post({ ...body, dryRun: true });
  expect(answer.statusCode).toBe(200);
  expect(answer.json<{ waves: unknown }>().waves).toHaveLength(2);
  expect(await service.plane.batches.list(9)).toEqual([]);
  // Dry runs are not in the audit log, except refused ones.
  expect(await service.store.audit.page(undefined, 1)).toEqual([]);
  const refused = await post({ ...body, dryRun: true }, bearer(service.tokens.viewer));
  expect(refused.statusCode).toBe(403);
  expect(await service.store.audit.page(undefined, 1)).toMatchObject([{ action: "batches.create", status: 403 }]);
});

it("a repeated request with the same idempotency key returns the same batch and starts it only once", async () => {
  const first = await post(body, { "idempotency-key": "k1" });
  const second = await post(body, { "idempotency-key": "k1" });
  expect([first.statusCode, second.statusCode]).toEqual([202, 202]);
  expect(second.body).toBe(first.body);
  expect(first.json()).toMatchObject({
    onFailure: "stop",
    options: { mode: "auto", handover: true },
    state: "running",
  });
  expect(await service.plane.batches.list(9)).toMatchObject([
    { requestedBy: "the-operator", steps: [{ name: "vm-00001" }, { name: "vm-00002" }] },
  ]);
  const [entry] = await service.store.audit.page(undefined, 1);
  expect(entry).toMatchObject({ action: "batches.create", subject: "vm-00001 h3 vm-00002" });
});

it("batches can be listed, shown and cancelled by ID", async () => {
  const { id } = (await post(body)).json<{ id: string }>();
  expect((await get("/api/v1/batches")).json()).toMatchObject({ items: [{ id }] });
  expect((await get(`/api/v1/batches/${id}`)).json()).toMatchObject({
    id,
    steps: [{ name: "vm-00001", target: "h3" }, {}],
  });
  expect((await post({}, {}, `/api/v1/batches/${id}/cancel`)).json()).toMatchObject({ calledOff: { kind: "cancel" } });
  await service.pass(60_000);
  expect((await get(`/api/v1/batches/${id}`)).json()).toMatchObject({ state: "cancelled" });
  expect(problemIn(await get("/api/v1/batches/nobody"))).toMatchObject({ status: 404, code: "batch.unknown" });
});

it("viewers cannot start batches, and empty or invalid batches are refused", async () => {
  const viewer = bearer(service.tokens.viewer);
  expect(problemIn(await post(body, viewer))).toMatchObject({ status: 403, code: "auth.forbidden" });
  for (const wrong of [{ moves: [] }, {}, { ...body, onFailure: "wait" }, { moves: [{ vm: "vm-00001", host: "h3" }] }])
    expect(problemIn(await post(wrong))).toMatchObject({ status: 400, code: "request.invalid" });
  expect(await service.plane.batches.list(9)).toEqual([]);
});
