/** The contract of the host ports, with the real programs of this machine. */
import { spawn, spawnSync } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostName, vmId } from "@trunkline/model";
import { hostPortsContract } from "@trunkline/contracts";
import type { HostPortsHarness } from "@trunkline/contracts";
import { afterAll, beforeAll, expect, it } from "vitest";
import { commandShell } from "../system/command-shell.ts";
import { shellPorts } from "./shell-ports.ts";

const hasQemu = ["qemu-img", "qemu-io"].every((program) => spawnSync(program, ["--version"]).status === 0);
let harness: HostPortsHarness;
let emulator: ChildProcess;

beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline ports-"));
  const images = [join(folder, "web 1.raw"), join(folder, "db's.raw")] as const;
  for (const image of images) writeFileSync(image, image.padEnd(512));
  const [host, silentHost, vm] = [hostName("h1"), hostName("h2"), vmId(randomUUID())];
  // A process with the arguments of QEMU, which waits for the end of its input.
  emulator = spawn("sh", ["-c", "read -r _", "qemu", "-uuid", vm, "-m", "512"]);
  await once(emulator, "spawn");
  const ports = shellPorts((name) => commandShell(name, name === host ? [] : [join(folder, "no-login")]));
  harness = { ports, host, silentHost, folder, images, vm };
});

afterAll(() => {
  emulator.kill();
  rmSync(harness.folder, { recursive: true });
});

it.for(hostPortsContract)("$duty", async ({ check, needsQemu }, { skip }) => {
  skip(needsQemu === true && !hasQemu, "needs qemu-img and qemu-io");
  await expect(check(harness)).resolves.toBeUndefined();
});
