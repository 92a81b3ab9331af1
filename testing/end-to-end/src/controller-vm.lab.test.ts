/**
 * A controller runs in a VM of its own cluster and evacuates the host of that VM. The VM is migrated and stays reachable, or the evacuation
 * stops and names the VM.
 */
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { Evacuation, EvacuationPlan, MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";
import { startControllerVm } from "./testing/controller-vm.fixture.ts";
import { expectRunsOnceOn } from "./testing/faults.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const name = `cvm${process.pid}`;
const topology = fileURLToPath(new URL("testing/controller-vm.yaml", import.meta.url));
/** Node is slow on an emulated CPU. */
const timeoutMs = 600_000;

describe.runIf(process.getuid?.() === 0)("a controller in a VM evacuates its own host", () => {
  let lab: Lab;
  let access: NodeJS.ProcessEnv;
  let session: Session;

  beforeAll(async () => {
    await labUp({ name, topology });
    lab = openLab(name);
    access = await startControllerVm(lab, "control", "h1");
    session = new Session(lab, "control");
    await session.echoed();
  }, timeoutMs);

  // This also ends the client process of the session.
  afterAll(async () => await labDown({ name }));

  const trunkline = async (...words: readonly string[]): Promise<Ended> =>
    await new RunningCommand([...words, "--json"], access, lab.clientCommand()).ended;
  const add = async (host: string, ...options: readonly string[]): Promise<void> => {
    const plan = lab.plan.hosts.find(({ node }) => node.name === host);
    const migration = ["--migration-address", plan?.migrationAddress ?? ""];
    const added = await trunkline("host", "add", uriOf(host), "--name", host, ...migration, ...options);
    expect(added).toMatchObject({ exitCode: 0 });
  };
  const uriOf = (host: string): string =>
    `qemu+tcp://${lab.plan.hosts.find(({ node }) => node.name === host)?.managementAddress}/system`;
  /** During the command, the VM has to answer one message after the other on the same TCP connection. */
  const withSession = async (...words: readonly string[]): Promise<unknown> => {
    const end = new AbortController();
    const running = trunkline(...words).finally(() => end.abort());
    const waitsMs: number[] = [];
    while (!end.signal.aborted) {
      const askedMs = performance.now();
      await session.echoed();
      waitsMs.push(performance.now() - askedMs);
    }
    process.stderr.write(`${waitsMs.length} answers, the slowest after ${Math.max(...waitsMs).toFixed(0)} ms\n`);
    return (await running).json;
  };
  const evacuate = async (host: string): Promise<Evacuation> =>
    ((await withSession("host", "maintenance", "enter", host)) as { readonly evacuation: Evacuation }).evacuation;

  test(
    "without peerUri its VM stays and is named with the fix, and the other VM is migrated",
    async () => {
      for (const host of ["h1", "h2"]) await add(host);
      // The hosts have no shell, so QEMU encrypts with their certificates.
      expect(await trunkline("setting", "set", "migration.tls", "required")).toMatchObject({ exitCode: 0 });
      expect(await evacuate("h1")).toMatchObject({
        state: "stuck",
        vms: [
          { name: "control", state: "stuck", why: expect.stringContaining("Trunkline runs in control") },
          { name: "web", state: "moved", target: "h2" },
        ],
      });
      await expectRunsOnceOn(lab, "h1", "control");
      await expectRunsOnceOn(lab, "h2", "web");
      const { json } = await trunkline("host", "maintenance", "enter", "h1", "--dry-run");
      const fix = expect.stringContaining("add peerUri to h2");
      expect((json as { readonly plan: EvacuationPlan }).plan.blocked).toMatchObject([
        { name: "control", candidates: [{ host: "h2", checks: [{ rule: "controller-vm", fix }] }] },
      ]);
    },
    timeoutMs,
  );

  test(
    "with peerUri and without a lock, only a person has its VM migrated, and it keeps its session",
    async () => {
      expect(await trunkline("host", "remove", "h2")).toMatchObject({ exitCode: 0 });
      await add("h2", "--peer-uri", uriOf("h2"));
      const { state, vms } = await evacuate("h1");
      expect([state, vms.find((vm) => vm.name === "control")?.why]).toEqual([
        "stuck",
        expect.stringContaining("no lock is known to protect its disks"),
      ]);
      await expectRunsOnceOn(lab, "h1", "control");

      const report = await withSession("migrate", "control", "--to", "h2");
      expect(report).toMatchObject({ outcome: "completed", source: "h1", runsOn: "h2" });
      await expectRunsOnceOn(lab, "h2", "control");
      const { json } = await trunkline("move", "show", (report as MoveReport).moveId);
      expect(json).toMatchObject({ request: { driver: "peer-to-peer" } });
    },
    timeoutMs,
  );
});
