import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Finding } from "../../../packages/interfaces/cli/src/doctor/finding.ts";

it("`trunkline doctor` ends by itself if a host accepts connections but never answers", async () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-doctor-"));
  const server = createServer((socket) => socket.on("error", () => undefined).resume());
  onTestFinished(async () => {
    await new Promise((resolve) => server.close(resolve));
    rmSync(folder, { recursive: true });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const inventory = join(folder, "hosts.yaml");
  writeFileSync(
    inventory,
    `hosts:
  - { name: silent, uri: "qemu+tcp://127.0.0.1:${port}/system" }
  - { name: closed, uri: "qemu+tcp://127.0.0.1:1/system" }
`,
  );
  const command = new RunningCommand(["doctor", "--json", "--state", join(folder, "state"), "--inventory", inventory]);
  const { exitCode, json } = await command.ended;
  const { ok, findings } = json as { ok: boolean; findings: readonly Finding[] };
  expect(exitCode).toBe(1);
  expect(ok).toBe(false);
  const hosts = findings.filter(({ name }) => name === "silent" || name === "closed");
  expect(hosts.map(({ name, state: found }) => [name, found])).toEqual([
    ["silent", "missing"],
    ["closed", "missing"],
  ]);
  expect(hosts[0]?.message).toMatch(/^no answer within /);
  expect(hosts.map(({ fix }) => fix?.includes("is busy"))).toEqual([true, false]);
  expect(findings.find(({ name }) => name === "node")?.state).toBe("ok");
});
