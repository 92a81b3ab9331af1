/**
 * Requests with the same idempotency key must have the same answer and act only once. If the result is unknown, the
 * service must say so.
 */
import { TrunklineError } from "@trunkline/model";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { MoveView } from "@trunkline/controller";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
beforeEach(async () => {
  service = await startService();
});
afterEach(async () => {
  await service[Symbol.asyncDispose]();
});

const migrate = async (key: string, payload: object, token = service.tokens.operator) =>
  await service.app.inject({
    method: "POST",
    url: "/api/v1/moves",
    headers: { ...bearer(token), "idempotency-key": key },
    payload,
  });
const spec = { vm: "vm-00001", target: "h3" };
const otherSpec = { vm: "vm-00002", target: "h1" };
const moves = async () => await service.plane.moves.page({ limit: 9 });

it("a repeated request gets the same answer and acts only once", async () => {
  const first = await migrate("k1", spec);
  const second = await migrate("k1", { target: "h3", vm: "vm-00001" });
  expect([first.statusCode, second.statusCode]).toEqual([202, 202]);
  expect(second.body).toBe(first.body);
  expect(second.headers["content-type"]).toBe(first.headers["content-type"]);
  expect([first.headers["idempotency-replayed"], second.headers["idempotency-replayed"]]).toEqual([undefined, "true"]);
  expect(await moves()).toHaveLength(1);
});

it("a refused request can be repeated with its key", async () => {
  vi.spyOn(service.controller.moves, "request").mockRejectedValueOnce(
    new TrunklineError("host.unreachable", "h3 does not answer"),
  );
  expect(problemIn(await migrate("k1", spec))).toMatchObject({ status: 409, code: "host.unreachable" });
  expect((await migrate("k1", spec)).statusCode).toBe(202);
  expect((await migrate("k2", { ...spec, vm: "nobody" })).statusCode).toBe(404);
  expect((await migrate("k2", otherSpec)).statusCode).toBe(202);
});

it("a reset is not repeated if its host did not answer, because the host may have reset the VM", async () => {
  const reset = async () =>
    await service.app.inject({
      method: "POST",
      url: "/api/v1/vms/vm-00001/power",
      headers: { ...bearer(service.tokens.admin), "idempotency-key": "k1" },
      payload: { action: "reset" },
    });
  const power = vi
    .spyOn(service.controller.vms, "power")
    .mockRejectedValueOnce(new TrunklineError("vm.busy", "vm-00001 is being migrated"))
    .mockRejectedValueOnce(new TrunklineError("host.unreachable", "h1 does not answer"));
  expect(problemIn(await reset())).toMatchObject({ code: "vm.busy" });
  expect(problemIn(await reset())).toMatchObject({ code: "host.unreachable" });
  expect((await reset()).json()).toMatchObject({ status: 409, code: "request.in-doubt" });
  expect(power).toHaveBeenCalledTimes(2);
});

it("a dry run is not stored under its key", async () => {
  const answer = await migrate("k1", { ...spec, dryRun: true });
  expect([answer.statusCode, answer.headers["idempotency-replayed"]]).toEqual([200, undefined]);
  expect((await migrate("k1", spec)).statusCode).toBe(202);
});

it("a refusal that an earlier version stored is not repeated", async () => {
  const { request } = (await migrate("k1", spec)).json<MoveView>();
  await service.plane.moves.cancel(request.id, "ann");
  const stored = await service.store.answers.find("the-operator", "k1");
  if (stored === undefined) throw new Error("the answer was not stored");
  await service.store.answers.put({ ...stored, answer: { status: 409, body: "{}" } });
  expect((await migrate("k1", spec)).statusCode).toBe(202);
});

it.each([
  ["a defect", new Error("secret sauce"), 500],
  ["a timeout", new DOMException("time is up", "TimeoutError"), 503],
  ["a failure of the store", new TrunklineError("store.failed", "disk full"), 503],
])("the result of a request that was interrupted by %s is unknown", async (_, failure, status) => {
  vi.spyOn(service.controller.moves, "request").mockRejectedValueOnce(failure);
  expect((await migrate("k1", spec)).statusCode).toBe(status);
  expect(problemIn(await migrate("k1", spec))).toMatchObject({ status: 409, code: "request.in-doubt" });
});

it("a different request with the same key is refused, unless another user sends it", async () => {
  await migrate("k1", spec);
  expect(problemIn(await migrate("k1", otherSpec))).toMatchObject({
    status: 422,
    code: "request.key-reused",
  });
  expect((await migrate("k1", otherSpec, service.tokens.admin)).statusCode).toBe(202);
});

it("of two concurrent requests with the same key, one succeeds and the other is refused", async () => {
  let open: () => void = () => undefined;
  const gate = new Promise<void>((resolve) => (open = resolve));
  const request = service.controller.moves.request.bind(service.controller.moves);
  vi.spyOn(service.controller.moves, "request").mockImplementationOnce(async (...args) => {
    await gate;
    return await request(...args);
  });
  const both = [migrate("k1", spec), migrate("k1", spec)];
  const early = await Promise.race(both);
  expect(problemIn(early)).toMatchObject({ status: 409, code: "request.in-doubt" });
  open();
  expect((await Promise.all(both)).map(({ statusCode }) => statusCode)).toEqual(expect.arrayContaining([202, 409]));
  expect(await moves()).toHaveLength(1);
});

it("the result of a request that was interrupted by a crash is unknown", async () => {
  await migrate("k1", spec);
  const stored = await service.store.answers.find("the-operator", "k1");
  if (stored === undefined) throw new Error("the answer was not stored");
  await service.store.answers.put({ ...stored, answer: null });
  expect(problemIn(await migrate("k1", spec))).toMatchObject({ status: 409, code: "request.in-doubt" });
  expect(await moves()).toHaveLength(1);
});

it("keys expire", async () => {
  await migrate("k1", spec);
  service.clock.pass(25 * 3_600_000);
  expect((await migrate("k1", otherSpec)).statusCode).toBe(202);
  expect(await moves()).toHaveLength(2);
});

it("an invalid request does not use up its key", async () => {
  expect((await migrate("k1", { vm: 1 })).statusCode).toBe(400);
  expect((await migrate("k1", spec)).statusCode).toBe(202);
});
