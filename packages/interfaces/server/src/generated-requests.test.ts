/**
 * Generates requests from the served OpenAPI document: valid, almost valid and malicious ones. The service must never
 * fail, and must refuse requests with a problem. The seed reproduces a run.
 */
import type { LightMyRequestResponse } from "fastify";
import { expect, it } from "vitest";
import type { MoveView } from "@trunkline/controller";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";
import { RequestMaker } from "./request-maker.fixture.ts";
import type { Document, MadeRequest } from "./request-maker.fixture.ts";

const total = 10_000;
const seed = Number(process.env["SEED"] ?? 20_260_303);

it(`${total} requests generated from seed ${seed} cause no failure of the service`, { timeout: 300_000 }, async () => {
  await using service = await startService({ limits: { eventClients: 1_000, loginsPerMinute: 1 } });
  const served = await service.app.inject("/api/v1/openapi.json");
  const moves: string[] = [];
  for (const vm of ["vm-00001", "vm-00002"]) {
    const headers = bearer(service.tokens.operator);
    const answer = await service.app.inject({ method: "POST", url: "/api/v1/moves", headers, payload: { vm } });
    moves.push(answer.json<MoveView>().request.id);
  }
  const maker = new RequestMaker(served.json<Document>(), seed, {
    names: ["h1", "h2", "vm-00001", "vm-00002", ...moves, service.cluster.vm("vm-00001").id],
    fields: { vm: ["vm-00001", "vm-00002"], target: ["h1", "h2", "h3"], host: ["h1", "h2"] },
    tokens: Object.values(service.tokens),
  });
  const statuses = new Map<number, number>();
  const failures: string[] = [];
  for (let index = 0; index < total; index += 1) {
    const generated = maker.next();
    const answer = await ask(service, generated);
    if (answer.statusCode >= 500)
      failures.push(`request ${index} of SEED=${seed}: ${JSON.stringify(generated).slice(0, 1_000)}`);
    if (answer.statusCode >= 400 && generated.method !== "HEAD") problemIn(answer);
    statuses.set(answer.statusCode, (statuses.get(answer.statusCode) ?? 0) + 1);
  }
  expect(failures).toEqual([]);
  // The test is only useful if some requests pass validation and others do not.
  const missing = [200, 201, 202, 204, 400, 401, 403, 404, 409, 413, 415].filter((status) => !statuses.has(status));
  expect(missing).toEqual([]);
  expect(service.logged()).not.toContain('"level":"error"');
  const last = await service.app.inject({ url: "/api/v1/hosts", headers: bearer(service.tokens.viewer) });
  expect(last.statusCode).toBe(200);
});

/** Closes accepted event streams, because they would never end. */
async function ask({ app }: ServiceFixture, generated: MadeRequest): Promise<LightMyRequestResponse> {
  const { method, url, headers, body } = generated;
  const options = { method: method as "GET", url, headers, payload: body };
  if (!url.startsWith("/api/v1/events")) return await app.inject(options);
  const answer = await app.inject({ ...options, payloadAsStream: true });
  answer.stream().on("error", () => undefined);
  if (answer.statusCode === 200) {
    answer.stream().destroy();
    answer.raw.res.destroy();
    return answer;
  }
  answer.stream().destroy();
  return await app.inject(options);
}
