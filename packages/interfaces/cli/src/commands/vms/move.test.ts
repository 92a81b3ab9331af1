import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import { SimulatedCluster } from "@trunkline/simulator";
import { afterEach, beforeAll, expect, it, vi } from "vitest";
import { userName } from "../../access/user-name.ts";
import { runProgram } from "../../run-program.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-move-"));
let id = "";

beforeAll(async () => {
  const store = await openStore({ path: join(folder, "journal.db"), clock: systemClock });
  const hosts = [
    { name: "kvm1", memoryMiB: 8192, cpuThreads: 4 },
    { name: "kvm2", memoryMiB: 1024, cpuThreads: 4 },
  ];
  const vms = [{ name: "web1", host: "kvm1", memoryMiB: 4096 }];
  const { world } = new SimulatedCluster({ hosts, vms, seed: 1, clock: systemClock }).connect("a service");
  const service = new Service({ world, store, log: silentLog, as: "service", observeIntervalMs: 60_000, maxMoves: 1 });
  await service.start();
  const spec = { vm: "web1", driver: "client", mode: "auto", handover: false, priority: 0 } as const;
  ({ id } = (await service.moves.request({ ...spec, target: hostName("kvm2") }, "anna")).request);
  const moves = (): number => service.moves.unfinished.admitted().length + service.moves.unfinished.waiting.size;
  await vi.waitUntil(() => moves() === 0, { timeout: 30_000 });
  await service.stop(AbortSignal.timeout(30_000));
  await world.close();
  await store.close();
  return () => rmSync(folder, { recursive: true });
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

interface Ended {
  readonly exitCode: number;
  readonly output: string;
}

const show = async (text: string): Promise<Ended> => await run("show", text, "--state", folder);

async function run(...words: readonly string[]): Promise<Ended> {
  const output: string[] = [];
  const keep = (chunk: string | Uint8Array): boolean => output.push(String(chunk)) > 0;
  vi.spyOn(process.stdout, "write").mockImplementation(keep);
  vi.spyOn(process.stderr, "write").mockImplementation(keep);
  return { exitCode: await runProgram(["move", ...words]), output: output.join("") };
}

it("`migration show` accepts the first characters of an ID, and shows why a migration was refused and how to fix it", async () => {
  const { exitCode, output } = await show(id.slice(0, 8).toUpperCase());
  expect(exitCode).toBe(0);
  expect(output).toMatch(/BLOCK .*MiB[^]*fix: /);
});

it("`migration show` fails with a message if no migration has the ID", async () => {
  const other = id.startsWith("a") ? "b" : "a";
  for (const text of [`${other}${id.slice(1, 8)}`, "web1"])
    expect(await show(text)).toMatchObject({ exitCode: 1, output: expect.stringContaining(`no migration ${text}`) });
});

it("the requester is the user who called sudo", () => {
  vi.stubEnv("SUDO_USER", "anna");
  expect(userName()).toBe("anna");
  vi.stubEnv("SUDO_USER", undefined);
  expect(userName()).not.toBe("anna");
});
