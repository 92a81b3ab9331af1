import { domByUuid, domainState, encodeAnswer, pausedReason, runningReason } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { VirtualClock } from "@trunkline/simulator";
import { expect, onTestFinished, test } from "vitest";
import { withBusyCalls } from "./busy-calls.ts";
import { LibvirtHypervisor } from "./hypervisor.ts";
import { SmallLibvirt, smallVm, uuidOf } from "./small-libvirt.fixture.ts";

const never = new AbortController().signal;

/** Like libvirt, a connection serves five calls at a time. A call about a slow VM takes `slowMs`. */
async function daemon(slowVms: number, slowMs: number, isAlive = true) {
  const clock = new VirtualClock();
  const seen = { connections: 0, slowCalls: 0 };
  const open = async (): Promise<Connection> => {
    seen.connections += 1;
    const closed = Promise.withResolvers<never>();
    const places = Array.from({ length: 5 }, () => 0);
    const call = async (_: string, args?: { dom: { uuid: string } }): Promise<object> => {
      if (!isAlive && args === undefined) throw new Error("no answer");
      const isSlow = Number(args?.dom.uuid.slice(-3)) <= slowVms;
      seen.slowCalls += Number(isSlow);
      const place = places.indexOf(Math.min(...places));
      places[place] = Math.max(places[place] ?? 0, clock.nowMs()) + (isSlow ? slowMs : 1);
      await clock.sleep(places[place] - clock.nowMs(), new AbortController().signal);
      return {};
    };
    return {
      uri: "test",
      isOpen: true,
      closed: closed.promise,
      call,
      close: noop,
      openStream: noop,
      onEvent: noop,
      registerEvents: noop,
    } as unknown as Connection;
  };
  const connection = await withBusyCalls(open, clock)(never);
  const ask = async (vm: number, timeoutMs?: number): Promise<string> =>
    await connection.call("domainGetJobStats", { dom: domByUuid(uuidOf(vm)), flags: 0 }, { timeoutMs }).then(
      () => "answered",
      (error: unknown) => String(error),
    );
  return { clock, seen, ask };
}

const noop = (): void => undefined;

test.each([
  [0, 1],
  [3, 1],
  [8, 3],
])("beside %i slow VMs, another VM gets its answer through %i connections", async (slowVms, connections) => {
  const { clock, seen, ask } = await daemon(slowVms, 600_000);
  const play = async (): Promise<string> => {
    await Promise.all(Array.from({ length: slowVms }, async (_, at) => await ask(at + 1, 5_000)));
    return await ask(100, 5_000);
  };
  expect(await clock.run(play())).toBe("answered");
  expect(seen.connections).toBe(connections);
});

test("a question that was given up is sent again only after its answer", async () => {
  const { clock, seen, ask } = await daemon(1, 32_000);
  const play = async (): Promise<readonly number[]> => {
    const sent: number[] = [];
    for (let attempt = 0; attempt < 7; attempt += 1) sent.push(await ask(1, 5_000).then(() => seen.slowCalls));
    return sent;
  };
  expect(await clock.run(play())).toEqual([1, 1, 1, 1, 1, 1, 2]);
});

test("many questions about one slow VM leave room for the others", async () => {
  const { clock, ask } = await daemon(1, 600_000);
  const answers = await clock.run(
    Promise.all([...Array.from({ length: 30 }, () => 1), 100].map(async (vm) => await ask(vm, 5_000))),
  );
  expect(answers.at(-1)).toBe("answered");
});

test.each([
  ["answers other calls", 40_000, true, "answered"],
  ["stays busy", 600_000, true, "within 60000 ms, but to other calls"],
  ["is silent", 40_000, false, "within 15000 ms."],
])("a call waits longer only for a daemon that is busy: it %s", async (_name, slowMs, isAlive, result) => {
  const { clock, ask } = await daemon(1, slowMs, isAlive);
  expect(await clock.run(ask(1))).toContain(result);
});

test.each([
  ["starts", { state: domainState.paused, reason: pausedReason.startingUp }, { reason: "starting-up", job: "other" }],
  ["runs", { state: domainState.running, reason: runningReason.booted }, { power: "running", job: "none" }],
])("the host of a VM that %s reports its state", async (name, state, expected) => {
  const libvirt = new SmallLibvirt("h1", [smallVm(1)]);
  libvirt.changes = {
    domainGetState: () => encodeAnswer("domainGetState", state),
    ...(name === "starts" && { domainGetJobStats: () => "silence" as const }),
  };
  await libvirt.start();
  const hypervisor = new LibvirtHypervisor(libvirt.host);
  onTestFinished(async () => {
    await hypervisor.close();
    await libvirt.remove();
  });
  await expect.poll(async () => await hypervisor.domainState(vmId(uuidOf(1)), never)).toMatchObject(expected);
});
