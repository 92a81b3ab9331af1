/**
 * Runs the program in docs/reference/api.md with a client that is generated from docs/openapi.json. The client uses a proxy that adds
 * a field to every object, like a later version of the controller.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Ajv2020 } from "ajv/dist/2020.js";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const root = join(import.meta.dirname, "../../..");
const page = join(root, "docs/openapi.json");

interface Described {
  readonly operationId: string;
  readonly parameters?: readonly { readonly in: string; readonly name: string; readonly required?: boolean }[];
  readonly responses: Readonly<Record<string, { readonly content?: Readonly<Record<string, object>> }>>;
}
const document = JSON.parse(readFileSync(page, "utf8")) as {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Described>>>>;
};
const schemas = new Ajv2020({ strict: false, validateFormats: false }).addSchema(document, "api");

/** Timeout for four starts of Node on a busy machine. */
const timeoutMs = 300_000;

let folder: string;
let service: RunningService;
let token: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-client-"));
  service = await startService({ state: join(folder, "state"), args: ["--simulated"] });
  token = readFileSync(join(folder, "state/simulated/local-token"), "utf8").trim();
}, timeoutMs);
afterAll(async () => {
  await service.stopped();
  rmSync(folder, { recursive: true });
});

interface Answer {
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly body: unknown;
}

/** Compares an answer with its schema in the document. @returns the differences. */
function faultsOf({ method, path, status, body }: Answer): readonly string[] {
  const name = `${method} ${path} ${status}`;
  const places = Object.keys(document.paths).filter((form) =>
    new RegExp(`^${form.replaceAll(/\{\w+\}/g, "[^/]+")}$`).test(path),
  );
  // Prefers /moves/accuracy to /moves/{id}.
  const form = places.toSorted((one, other) => one.split("{").length - other.split("{").length)[0] ?? "";
  const content = document.paths[form]?.[method.toLowerCase()]?.responses[status]?.content;
  const type = Object.keys(content ?? {})[0];
  if (type === undefined) return [`${name} is not in the document`];
  const keys = ["paths", form, method.toLowerCase(), "responses", String(status), "content", type, "schema"];
  const pointer = keys.map((key) => encodeURIComponent(key.replaceAll("~", "~0").replaceAll("/", "~1"))).join("/");
  const isValid = schemas.validate({ $ref: `api#/${pointer}` }, body);
  return isValid ? [] : [`${name}: ${schemas.errorsText()}`];
}

const extended = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(extended);
  if (typeof value !== "object" || value === null) return value;
  return { ...Object.fromEntries(Object.entries(value).map(([key, field]) => [key, extended(field)])), addedLater: 1 };
};

/** Starts a proxy for the service. @returns its address, and all answers that the client has received. */
async function extendingProxy() {
  const answers: Answer[] = [];
  const server = createServer((request, response) => {
    void (async () => {
      const { method = "GET", url = "/", headers } = request;
      const { authorization = "", "content-type": type, "idempotency-key": key } = headers;
      const body = await text(request);
      const answer = await fetch(new URL(url, service.url), {
        method,
        headers: {
          authorization,
          ...(type === undefined ? {} : { "content-type": type }),
          ...(typeof key === "string" ? { "idempotency-key": key } : {}),
        },
        ...(body === "" ? {} : { body }),
      });
      const changed = extended(await answer.json());
      answers.push({ method, path: url.split("?")[0] ?? "", status: answer.status, body: changed });
      response.writeHead(answer.status, { "content-type": answer.headers.get("content-type") ?? "" });
      response.end(JSON.stringify(changed));
    })();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, answers, [Symbol.asyncDispose]: async () => void (await once(server.close(), "close")) };
}

/** Runs a program with Node. @returns its output. @throws if the program fails. */
async function run(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
  const child = spawn(process.execPath, args, { cwd: folder, env: { ...process.env, ...env } });
  const [out, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
  if (child.exitCode !== 0) throw new Error(`${args.join(" ")} failed:\n${out}${errors}`);
  return out;
}

it(
  "the program in docs/reference/api.md compiles and migrates a VM, even if answers have additional fields",
  { timeout: timeoutMs },
  async () => {
    const packages = join(root, "node_modules");
    symlinkSync(packages, join(folder, "node_modules"));
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    const [, program = ""] = /```ts\n([^]*?)```/.exec(readFileSync(join(root, "docs/reference/api.md"), "utf8")) ?? [];
    writeFileSync(join(folder, "program.ts"), program);
    await run([join(packages, "oazapfts/dist/cli.js"), "--futureStripLegacyMethods", page, "trunkline.ts"]);
    const options = "--noEmit --strict --target es2026 --module nodenext --allowImportingTsExtensions --types node";
    await run([join(packages, "typescript/bin/tsc"), ...options.split(" "), "program.ts"]);
    await using proxy = await extendingProxy();
    const output = await run(["program.ts", "web-01"], { URL: proxy.url, TOKEN: token });
    expect(output).toMatch(/^web-01: completed, runs on \w+\n$/);
    expect(proxy.answers.length).toBeGreaterThan(3);
    expect(proxy.answers.flatMap(faultsOf)).toEqual([]);
  },
);

/** Values for path parameters, by the preceding segment of the path. */
const names: Readonly<Record<string, string>> = {
  hosts: "ada",
  compatibility: "grace",
  vms: "web-02",
  switches: "none",
};

it("the answer to every GET request matches its schema", { timeout: timeoutMs }, async () => {
  const headers = { authorization: `Bearer ${token}` };
  const moves = (await (await fetch(new URL("/api/v1/moves", service.url), { headers })).json()) as {
    readonly items: readonly { readonly request: { readonly id: string } }[];
  };
  const known = { ...names, moves: moves.items[0]?.request.id ?? "none" } as Readonly<Record<string, string>>;
  const answers: Answer[] = [];
  for (const [form, { get }] of Object.entries(document.paths)) {
    // A comparison of policies takes half a minute.
    if (get?.responses["200"]?.content?.["application/json"] === undefined || form.endsWith("/comparison")) continue;
    const path = form.replaceAll(/(\w+)\/\{\w+\}/g, (_, group: string) => `${group}/${known[group] ?? "none"}`);
    const query = get.parameters?.filter((one) => one.in === "query" && one.required === true) ?? [];
    const url = new URL(path, service.url);
    for (const { name } of query) url.searchParams.set(name, "web");
    const answer = await fetch(url, { headers });
    answers.push({ method: "GET", path, status: answer.status, body: await answer.json() });
  }
  expect(answers.filter(({ status }) => status >= 500)).toEqual([]);
  expect(answers.filter(({ status }) => status === 200).length).toBeGreaterThan(30);
  expect(answers.flatMap(faultsOf)).toEqual([]);
});
