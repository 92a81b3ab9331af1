/**
 * Compares the committed OpenAPI document with the served one. `UPDATE_PAGES=1 npx vitest run --project unit
 * packages/interfaces/server/src/openapi.test.ts` writes it again.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { operationIds, operations } from "@trunkline/api";
import { expect, it } from "vitest";
import { z } from "zod";
import { startService } from "./service.fixture.ts";

const page = join(import.meta.dirname, "../../../../docs/openapi.json");

it("docs/openapi.json matches the served document", async () => {
  await using service = await startService();
  const answer = await service.app.inject("/api/v1/openapi.json");
  expect(answer.statusCode).toBe(200);
  const served = `${JSON.stringify(answer.json(), null, 1)}\n`;
  if (process.env["UPDATE_PAGES"] === "1") writeFileSync(page, served);
  expect(readFileSync(page, "utf8")).toBe(served);
});

it("the document contains every operation, and defines all schemas that it references", () => {
  const text = readFileSync(page, "utf8");
  const document = JSON.parse(text) as {
    openapi: string;
    paths: Record<string, Record<string, { operationId: string }>>;
    components: { schemas: Record<string, unknown> };
  };
  expect(document.openapi).toMatch(/^3\.1\./);
  const named = Object.values(document.paths).flatMap((methods) =>
    Object.values(methods).map((one) => one.operationId),
  );
  expect(named.toSorted()).toEqual(operationIds.toSorted());
  const referred = [...text.matchAll(/"#\/components\/schemas\/([^"]+)"/g)].map((match) => match[1] ?? "");
  expect([...new Set(referred)].toSorted()).toEqual(Object.keys(document.components.schemas).toSorted());
});

it("the document passes the rules of OpenAPI linters", () => {
  const document = JSON.parse(readFileSync(page, "utf8")) as {
    info: object;
    servers: readonly { url: string }[];
    tags: readonly { name: string }[];
    paths: Record<string, Record<string, { tags: readonly string[]; description?: string; summary?: string }>>;
  };
  expect(document.info).toMatchObject({ license: { identifier: "Apache-2.0" }, contact: { name: expect.any(String) } });
  expect(document.servers.map(({ url }) => url)).toEqual(["/"]);
  const tags = document.tags.map(({ name }) => name);
  const all = Object.values(document.paths).flatMap((methods) => Object.values(methods));
  expect([...new Set(all.flatMap((one) => one.tags))].toSorted()).toEqual(tags.toSorted());
  expect(all.filter(({ description = "", summary = "" }) => description === "" || summary === "")).toEqual([]);
});

interface Part {
  readonly type?: string;
  readonly properties?: object;
  readonly additionalProperties?: unknown;
}

interface Described {
  readonly parameters?: readonly { readonly in: string; readonly name: string; readonly schema: Part }[];
  readonly requestBody?: object;
  readonly responses: Readonly<Record<string, { readonly headers?: object }>>;
}

const documentedOperations = (): readonly (readonly [string, Described])[] => {
  const { paths } = JSON.parse(readFileSync(page, "utf8")) as { paths: Record<string, Record<string, Described>> };
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, one]) => [`${method} ${path}`, one] as const),
  );
};

/** Returns the schemas of all objects with named fields in a part of the document, without referenced schemas. */
function objectsIn(part: unknown): readonly Part[] {
  if (typeof part !== "object" || part === null) return [];
  const inner = Object.values(part).flatMap(objectsIn);
  const { type, properties }: Part = part;
  return type === "object" && properties !== undefined ? [part, ...inner] : inner;
}

it("requests reject unknown fields, answers accept them", () => {
  const { components } = JSON.parse(readFileSync(page, "utf8")) as { components: { schemas: Record<string, object> } };
  const ofSchemas = (isInput: boolean) =>
    Object.entries(components.schemas).flatMap(([name, schema]) =>
      name.endsWith("Input") === isInput ? [schema] : [],
    );
  const sent = [...documentedOperations().map(([, one]) => one.requestBody), ...ofSchemas(true)].flatMap(objectsIn);
  const received = [...documentedOperations().map(([, one]) => one.responses), ...ofSchemas(false)].flatMap(objectsIn);
  expect(sent.length).toBeGreaterThan(20);
  expect(sent.filter((one) => one.additionalProperties !== false)).toEqual([]);
  expect(received.length).toBeGreaterThan(100);
  expect(received.filter((one) => one.additionalProperties === false)).toEqual([]);
});

it("clients accept answers with fields that a later version adds", () => {
  const answers = operationIds.flatMap((id) => Object.values(operations[id].answers));
  // In input mode, only schemas that reject unknown fields set additionalProperties to false.
  const schemas = answers.map((answer) => z.toJSONSchema(answer, { io: "input", unrepresentable: "any" }));
  expect(schemas.flatMap(objectsIn).filter((one) => one.additionalProperties === false)).toEqual([]);
});

it("integers in queries have limits", () => {
  const parameters = documentedOperations().flatMap(([name, { parameters: all = [] }]) =>
    all.map((one) => ({ ...one, of: name })),
  );
  const numbers = parameters.filter(({ name }) => /^(?:limit|after|threshold|maxMoves|seeds?|listenMs)$/.test(name));
  expect(numbers.length).toBeGreaterThan(10);
  for (const { schema } of numbers)
    expect(schema).toMatchObject({ type: "integer", minimum: expect.any(Number), maximum: expect.any(Number) });
  expect(parameters.find(({ name }) => name === "isOver")?.schema.type).toBe("boolean");
});

it("operations with a body can return 415, and operations that create something return a Location", () => {
  for (const [, { requestBody, responses }] of documentedOperations())
    expect(Object.hasOwn(responses, "415")).toBe(requestBody !== undefined);
  const making = documentedOperations().flatMap(([name, { responses }]) =>
    Object.values(responses).some(({ headers }) => headers !== undefined) ? [name] : [],
  );
  expect(making).toEqual([
    "post /api/v1/hosts",
    "post /api/v1/updates",
    "post /api/v1/moves",
    "post /api/v1/disk-moves",
    "post /api/v1/batches",
    "post /api/v1/bulk-tasks",
  ]);
});

it("no two operations have the same method and path", () => {
  const places = operationIds.map((id) => `${operations[id].method} ${operations[id].path}`);
  expect(new Set(places).size).toBe(places.length);
});
