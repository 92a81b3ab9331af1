import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readConfig } from "@trunkline/config";
import { afterAll, expect, it } from "vitest";
import { secretFindings } from "./secrets.ts";

const folder = mkdtempSync(join(tmpdir(), "tl-secrets-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const day = 86_400_000;

it("secret files with wrong permissions and certificates that expire soon are reported", () => {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "tls.key"];
  const args = ["req", "-x509", ...key, "-days", "90", "-subj", "/CN=trunkline", "-out", "tls.pem"];
  execFileSync("openssl", args, { cwd: folder, stdio: "pipe" });
  const [config, token] = [join(folder, "trunkline.yaml"), join(folder, "token")];
  writeFileSync(token, "secret");
  const webhook = { url: "https://example.org/", tokenFile: "token" };
  writeFileSync(
    config,
    JSON.stringify({ listen: { tls: { certFile: "tls.pem", keyFile: "tls.key" } }, alarms: { webhook } }),
  );
  const statesAt = (ms: number) => secretFindings(readConfig(config), ms).map(({ name, state }) => [name, state]);

  chmodSync(token, 0o644);
  chmodSync(join(folder, "tls.key"), 0o640);
  const [files] = secretFindings(readConfig(config), Date.now());
  expect(files).toMatchObject({ state: "degraded", fix: `chmod o= ${token}` });
  chmodSync(token, 0o600);
  const { uid, gid } = statSync(token);
  const findingFor = (reader: { uid: number; gid: number }) =>
    secretFindings(readConfig(config), Date.now(), reader)[0];
  expect(findingFor({ uid: uid + 1, gid })).toMatchObject({
    state: "missing",
    fix: `chgrp ${gid} ${token} && chmod g+r ${token}`,
  });
  expect(findingFor({ uid, gid })?.state).toBe("ok");
  const at = (days: number) => statesAt(Date.now() + days * day);
  expect(at(0)).toEqual([
    ["secret files", "ok"],
    ["certificate", "ok"],
  ]);
  expect(at(80)).toContainEqual(["certificate", "degraded"]);
  expect(at(91)).toContainEqual(["certificate", "missing"]);
  rmSync(token);
  expect(at(0)).toContainEqual(["secret files", "missing"]);
  expect(secretFindings(readConfig(undefined), 0)).toEqual([]);
});
