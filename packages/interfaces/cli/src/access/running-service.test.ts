/** A controller with a self-signed certificate, which commands on the same machine use. */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { runProgram } from "../run-program.ts";
import { announceFile, writeLocalToken } from "../serve/announcement.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-tls-"));
const [key, cert] = [join(folder, "key.pem"), join(folder, "cert.pem")];
const newKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key];
execFileSync("openssl", ["req", "-x509", ...newKey, "-subj", "/CN=elsewhere", "-out", cert], { stdio: "pipe" });

const tokens: (string | undefined)[] = [];
const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (request, response) => {
  tokens.push(request.headers.authorization);
  response.setHeader("content-type", "application/json").end('{"items":[],"nextCursor":null}');
});
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;

afterEach(async () => {
  vi.restoreAllMocks();
  process.exitCode = 0;
  await new Promise((resolve) => server.close(resolve));
  rmSync(folder, { recursive: true });
});

it("commands trust the certificate in the state folder, and send the token to no other controller", async () => {
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const command = ["batch", "list", "--json", "--state", folder];
  const { fingerprint256 } = new X509Certificate(readFileSync(cert));
  writeLocalToken(folder, "secret");
  announceFile(folder, url, fingerprint256);
  expect(await runProgram(command)).toBe(0);
  announceFile(
    folder,
    url,
    fingerprint256.replace(/^../, (two) => (two === "00" ? "01" : "00")),
  );
  expect(await runProgram(command)).toBe(1);
  expect(tokens).toEqual(["Bearer secret"]);
});
