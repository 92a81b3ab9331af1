/** `migrate` without a target: the most free capacity decides among the hosts that no check blocks. */
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { MovePreview, TargetChoice } from "@trunkline/model";
import { SimulatedCluster, VirtualClock, demoCluster } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";

const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;

const onlyMigration = { kind: "trunk", trunks: [20] } as const;

/** web-02 runs on ada. @param cutOff switch ports without the VLANs of VMs. @param empty a host without VMs. */
async function previewWith(cutOff: readonly string[], empty = ""): Promise<MovePreview> {
  const clock = new VirtualClock();
  const spec = demoCluster(1);
  const switches = spec.switches?.map(({ name, ports, ...rest }) => ({
    ...rest,
    name,
    ports: ports.map((port) => (cutOff.includes(`${name}/${port.name}`) ? { ...port, vlans: onlyMigration } : port)),
  }));
  const vms = spec.vms.filter(({ host }) => host !== empty);
  const cluster = new SimulatedCluster({ ...spec, vms, switches: switches ?? [], seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("chooser");
  const service = new Service({ world, store, as: "command", observeIntervalMs: 60_000, maxMoves: 1, log: silentLog });
  try {
    await clock.run(service.start());
    return await clock.run(service.moves.preview({ ...options, vm: "web-02" }, new AbortController().signal));
  } finally {
    await clock.run(service.stop(AbortSignal.abort()));
    await store.close();
  }
}

const reasonsFor = ({ others }: TargetChoice, host: string): string =>
  others.flatMap((other) => (other.host === host ? [`${other.canTake}: ${other.why.join("; ")}`] : [])).join();

describe("a migration without a requested target", () => {
  it("uses the host with the most free capacity, and fills no host while another one has room", async () => {
    const { target, checks, choice, outcome, failure } = await previewWith([]);
    expect({ target, outcome, failure }).toEqual({ target: "edsger", outcome: "ready", failure: null });
    expect(checks.filter(({ severity }) => severity === "block")).toEqual([]);
    if (choice === undefined) throw new Error("no target was chosen");
    expect(choice.why).toMatch(/^most free capacity of 3 hosts: /);
    expect(choice.others.map(({ host }) => host).toSorted()).toEqual(["barbara", "grace"]);
    expect(reasonsFor(choice, "grace")).toMatch(/^true: less free capacity: 0 MiB left, memory 100 %/);
  });

  it("does not use a host without the VM's VLAN, however much room the host has", async () => {
    const { target, choice } = await previewWith(["rack-a/to-2"], "grace");
    expect(["barbara", "edsger"]).toContain(target);
    if (choice === undefined) throw new Error("no target was chosen");
    expect(reasonsFor(choice, "grace")).toMatch(/^false: .*VLAN 10/);
  });

  it("is refused with the reason for each host if no host can take the VM", async () => {
    const refused = previewWith(["rack-a/to-2", "rack-b/to-1", "rack-b/to-2"]);
    await expect(refused).rejects.toMatchObject({
      code: "move.refused",
      message: expect.stringMatching(/^no host can take web-02:(\n {2}(grace|edsger|barbara): .*VLAN 10.*){3}$/),
    });
  });
});
