import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { curlOf } from "./curl.ts";

/** Returns the arguments that the shell passes to curl. */
function wordsOf(line: string): readonly string[] {
  const script = `curl() { printf '%s\\0' "$@"; }; ${line}`;
  const env = { ...process.env, TRUNKLINE_TOKEN: "secret" };
  return execFileSync("sh", ["-c", script], { encoding: "utf8", env }).split("\0").slice(0, -1);
}

const origin = "http://127.0.0.1:8440";

test("the shell passes the complete request to curl, with any characters in names", () => {
  const body = { vm: "it's $(id)", target: "h2" };
  expect(wordsOf(curlOf("moves.create", { body }, origin))).toEqual([
    "--fail-with-body",
    "-X",
    "POST",
    "-H",
    "authorization: Bearer secret",
    "-H",
    "content-type: application/json",
    "--data",
    JSON.stringify(body),
    `${origin}/api/v1/moves`,
  ]);
});

test("names in the address are encoded, and requests without a body have none", () => {
  const line = curlOf("rules.remove", { params: { name: "a b" } }, origin);
  expect(wordsOf(line).slice(-2)).toEqual(["authorization: Bearer secret", `${origin}/api/v1/rules/a%20b`]);
});

test("a request that is too long for an argument is passed to curl as its input", () => {
  const vms = Array.from({ length: 10_000 }, (_, at) => `it's ${at}`);
  const line = curlOf("bulk.create", { body: { action: "start", vms } }, origin);
  const received = execFileSync("sh", ["-c", `curl() { cat; }; ${line}`], { encoding: "utf8" });
  expect(JSON.parse(received)).toEqual({ action: "start", vms });
});
