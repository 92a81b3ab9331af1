import type { Snapshot } from "@trunkline/model";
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
