import { setImmediate as nextTurn } from "node:timers/promises";
import type { Snapshot, VmId } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { VmDescriptions } from "./vm-descriptions.ts";

const { signal } = new AbortController();
const vm = (name: string, host = "h1", power = "running") => ({
  id: name,
  name,
  host,
  power,
  macs: [],
  isLastSeen: false,
});
const snapshotOf = (...vms: readonly object[]): Snapshot => ({ vms }) as unknown as Snapshot;

function reader() {
  const asked: string[] = [];
  const describeVm = async (name: string) => {
    asked.push(name);
    if (name === "busy") throw new Error("no answer");
    return { name };
  };
  const clock = { deadline: () => signal, nowMs: () => asked.length };
  return { asked, descriptions: new VmDescriptions({ clock, hypervisor: () => ({ describeVm }) } as unknown as World) };
}

it("reads running and paused VMs, and names those that do not answer", async () => {
  const snapshot = snapshotOf(
    vm("busy"),
    vm("moving"),
    vm("moving", "h2", "paused"),
    vm("held", "h2", "paused"),
    vm("off", "h2", "shutoff"),
  );
  const { vms, hosts, silent } = await reader().descriptions.read(snapshot, signal);
  expect(vms.map(({ name }) => `${name} ${hosts.get(name)}`).toSorted()).toEqual(["held h2", "moving h1"]);
  expect([...silent]).toEqual([["h1", "the NICs of busy are unknown: no answer"]]);
});

it("reads only the oldest descriptions of a large host again", async () => {
  const { asked, descriptions } = reader();
  const snapshot = snapshotOf(...Array.from({ length: 30 }, (_, at) => vm(`vm${at}`)));
  await descriptions.read(snapshot, signal);
  expect((await descriptions.read(snapshot, signal)).vms).toHaveLength(30);
  await descriptions.read(snapshot, signal);
  expect([asked.length, asked[30], asked[50]]).toEqual([70, "vm0", "vm20"]);
});

it("concurrent calls ask for each VM once, and both keep the result", async () => {
  const { asked, descriptions } = reader();
  const snapshot = snapshotOf(vm("a"), vm("b"), vm("c", "h2"));
  const both = await Promise.all([1, 2].map(async () => await descriptions.read(snapshot, signal, "none")));
  expect(both.map(({ placed }) => placed.length)).toEqual([3, 3]);
  await descriptions.read(snapshot, signal, "none");
  expect(asked.toSorted()).toEqual(["a", "b", "c"]);
});

function slowReader() {
  const waiting: (() => void)[] = [];
  const describeVm = async (name: string) => {
    await new Promise<void>((resolve) => void waiting.push(resolve));
    return { name };
  };
  const world = { clock: { deadline: () => signal, nowMs: () => 0 }, hypervisor: () => ({ describeVm }) };
  /** Returns the number of open questions. */
  const answerAll = async (): Promise<number> => {
    await nextTurn();
    return waiting.splice(0).map((answer) => answer()).length;
  };
  return { answerAll, descriptions: new VmDescriptions(world as unknown as World) };
}

it("asks again for a VM that changed during the question", async () => {
  const { answerAll, descriptions } = slowReader();
  const snapshot = snapshotOf(vm("a"));
  const first = descriptions.read(snapshot, signal, "none");
  await nextTurn();
  descriptions.outdate("a" as VmId);
  await answerAll();
  expect((await first).placed).toHaveLength(1);
  const second = descriptions.read(snapshot, signal, "none");
  expect(await answerAll()).toBe(1);
  await second;
});

it("a call that is aborted does not end the question of another one", async () => {
  const { answerAll, descriptions } = slowReader();
  const [snapshot, stop] = [snapshotOf(vm("a")), new AbortController()];
  const [first, second] = [descriptions.read(snapshot, stop.signal), descriptions.read(snapshot, signal)];
  await nextTurn();
  stop.abort();
  expect([...(await first).silent.keys()]).toEqual(["h1"]);
  await answerAll();
  expect((await second).placed).toHaveLength(1);
});

it("asks a limited number of hosts at a time", async () => {
  const { answerAll, descriptions } = slowReader();
  const vms = Array.from({ length: sharedLimits.hostsAskedAtOnce + 3 }, (_, at) => vm(`vm${at}`, `h${at}`));
  const read = descriptions.read(snapshotOf(...vms), signal);
  expect([await answerAll(), await answerAll()]).toEqual([sharedLimits.hostsAskedAtOnce, 3]);
  expect((await read).placed).toHaveLength(vms.length);
});
