/** Runs the real guard before a libvirt whose guest is paused by its migration. `bench faults` does so on real hosts. */
import { spawnSync } from "node:child_process";
import { connect, domByUuid, domainState, encodeAnswer, pausedReason } from "@trunkline/libvirt";
import { describe, expect, onTestFinished, test } from "vitest";
import { SmallLibvirt, uuidOf } from "../libvirt/small-libvirt.fixture.ts";
import { SwitchOverGuard } from "./switch-over-guard.ts";

const { signal } = new AbortController();
const cookie = new Uint8Array(0);
const patiently = { timeout: 60_000 };
const canRun = spawnSync("sh", ["-c", "python3 --version && PATH=$PATH:/usr/sbin ss -V"]).status === 0;

async function performed(
  limitMs: number,
  { prefix = [], reason = pausedReason.migration }: { prefix?: string[]; reason?: number } = {},
) {
  const libvirt = new SmallLibvirt("h1", []);
  const cancels: number[] = [];
  let looks = 0;
  libvirt.changes = {
    connectGetHostname: () => encodeAnswer("connectGetHostname", { hostname: "h1" }),
    domainMigratePerform3Params: () => encodeAnswer("domainMigratePerform3Params", { cookie }),
    domainMigrateConfirm3Params: ({ cancelled }) => {
      cancels.push(cancelled);
      return encodeAnswer("domainMigrateConfirm3Params", undefined);
    },
    domainGetState: () => {
      looks += 1;
      return encodeAnswer("domainGetState", { state: domainState.paused, reason });
    },
  };
  await libvirt.start();
  const direct = await connect(libvirt.host.uri);
  const guard = new SwitchOverGuard({ name: "h1", prefix }, "vm1");
  onTestFinished(async () => {
    guard.close();
    await direct.close();
    await libvirt.remove();
  });
  const connection = await guard.connect(libvirt.host.uri, direct, signal);
  guard.watch({ stream: { peers: [{ host: "127.0.0.1", port: 1 }] }, copiesDisks: false, limitMs });
  const dom = { ...domByUuid(uuidOf(1)), name: "vm1" };
  await connection.call("domainMigratePerform3Params", { dom, targetUri: null, params: [], cookie, flags: 1 });
  const hasEnded = async (): Promise<void> => await expect.poll(() => libvirt.openConnections, patiently).toBe(1);
  return { guard, cancels, hasEnded, looks: () => looks };
}

describe.skipIf(!canRun)(
  `the guard (python3 and ss are ${canRun ? "" : "not "}installed)`,
  { timeout: 120_000 },
  () => {
    test("cancels after its limit, and then refuses the permit", async () => {
      const { guard, cancels, hasEnded } = await performed(300);
      await hasEnded();
      await expect(guard.permit(signal)).rejects.toMatchObject({ code: "move.pause-limit" });
      expect(cancels).toEqual([1]);
    });

    test("cancels at once when its input ends", async () => {
      const { guard, cancels, hasEnded } = await performed(600_000);
      guard.close();
      await hasEnded();
      expect(cancels).toEqual([1]);
    });

    test("never cancels after the permit, which may be repeated", async () => {
      const { guard, cancels, hasEnded } = await performed(600_000);
      await guard.permit(signal);
      await guard.permit(signal);
      guard.close();
      await hasEnded();
      expect(cancels).toEqual([]);
    });

    test("counts only a pause that the migration has caused", async () => {
      const { guard, cancels, looks } = await performed(200, { reason: pausedReason.user });
      await expect.poll(looks, patiently).toBeGreaterThan(5);
      await guard.permit(signal);
      expect(cancels).toEqual([]);
    });

    test("says why a host cannot run it", async () => {
      const prefix = ["sh", "-c", "echo 'python3: not found' >&2"];
      await expect(performed(300, { prefix })).rejects.toThrow("the guard on h1 ended: python3: not found");
    });
  },
);
