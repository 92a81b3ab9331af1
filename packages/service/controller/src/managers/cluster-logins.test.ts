import { hostName } from "@trunkline/model";
import type { ManagerReading } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { NodeLogin } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { expect, test } from "vitest";
import { ClusterLogins } from "./cluster-logins.ts";

const never = new AbortController().signal;
const pve1 = hostName("pve1");

function scene() {
  const clock = new VirtualClock();
  const node = { address: "192.0.2.1", refuses: false, tries: 0, closed: [] as string[], warnings: [] as string[] };
  const logins = new ClusterLogins({
    user: "root",
    clock,
    log: { ...silentLog, warn: (line) => void node.warnings.push(line) },
    reading: () => ({ cluster: "lab", hosts: [{ name: pve1, address: node.address }] }) as unknown as ManagerReading,
    open: ({ address }) =>
      ({
        verify: async () => {
          node.tries += 1;
          await clock.sleep(10_000, never);
          if (node.refuses) throw new Error("permission denied");
        },
        close: async () => await Promise.resolve(void node.closed.push(address)),
      }) as unknown as NodeLogin,
  });
  return { clock, node, logins };
}

test("a node that refuses the login is named once, delays nothing, and is used again after its repair", async () => {
  const { clock, node, logins } = scene();
  const play = async (): Promise<void> => {
    node.refuses = true;
    await logins.verify([pve1], "later", never);
    expect([logins.statusOf(pve1).why, logins.portsOf(pve1)]).toEqual(["permission denied", undefined]);
    for (let minute = 0; minute < 10; minute += 1) {
      const startMs = clock.nowMs();
      await logins.verify([pve1], "later", never);
      expect(clock.nowMs()).toBe(startMs);
      await clock.sleep(60_000, never);
    }
    expect([node.tries, node.warnings.length]).toEqual([2, 1]);
    node.refuses = false;
    await logins.verify([pve1], "now", never);
    expect(logins.portsOf(pve1)).toBeDefined();
  };
  await clock.run(play());
});

test("a login is no longer used after a failed verification, or when the node gets another address", async () => {
  const { clock, node, logins } = scene();
  const play = async (): Promise<void> => {
    await logins.verify([pve1], "later", never);
    node.address = "192.0.2.2";
    logins.prune();
    expect([logins.portsOf(pve1), node.closed]).toEqual([undefined, ["192.0.2.1"]]);
    await logins.verify([pve1], "later", never);
    expect(logins.portsOf(pve1)).toBeDefined();
    node.refuses = true;
    await logins.verify([pve1], "later", never);
    expect(logins.portsOf(pve1)).toBeUndefined();
  };
  await clock.run(play());
});
