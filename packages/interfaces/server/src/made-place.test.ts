import { expect, it } from "vitest";
import { bearer, startService } from "./service.fixture.ts";

interface Made {
  readonly id?: string;
  readonly name?: string;
  readonly request?: { readonly id: string };
}

const identityOf = ({ id, name, request }: Made): string => request?.id ?? id ?? name ?? expect.unreachable();

it.each([
  ["/api/v1/moves", { vm: "vm-00001", target: "h3" }],
  ["/api/v1/batches", { moves: [{ vm: "vm-00001", target: "h3" }] }],
  ["/api/v1/updates", { hosts: ["h1"] }],
  ["/api/v1/hosts", { name: "h9", uri: "qemu+tcp://h9/system" }],
])("POST %s returns the Location of the new object, even if the answer is repeated", async (url, payload) => {
  await using service = await startService();
  const headers = { ...bearer(service.tokens.operator), "idempotency-key": "k1" };
  const post = async () => await service.app.inject({ method: "POST", url, headers, payload });
  const [first, again] = [await post(), await post()];
  expect(again.headers["idempotency-replayed"]).toBe("true");
  expect(again.headers.location).toBe(first.headers.location);
  const made = await service.app.inject({ url: String(first.headers.location), headers });
  expect(made.statusCode).toBe(200);
  // The work may have begun in the meantime.
  expect(identityOf(made.json())).toEqual(identityOf(first.json()));
});

it("a dry run creates nothing", async () => {
  await using service = await startService();
  const payload = { vm: "vm-00001", target: "h3", dryRun: true };
  const headers = bearer(service.tokens.operator);
  const answer = await service.app.inject({ method: "POST", url: "/api/v1/moves", headers, payload });
  expect([answer.statusCode, answer.headers.location]).toEqual([200, undefined]);
});
