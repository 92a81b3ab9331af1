/** Small clusters around one switch, and moves in them, for tests of admission and evacuation. */
import { hostName, moveId, vmId } from "@trunkline/model";
import type { Automation, HostName, Inventory, InventoryHost, InventoryLink, MoveOrigin, VmId } from "@trunkline/model";
import type { MoveInFlight, MoveWaiting } from "./admit.ts";

export const unpaused: Automation = { paused: false };
export const paused: Automation = { paused: true, since: "2026-11-22T10:00:00.000Z", by: "ada", reason: "audit" };

/** Links are named `h1/up0--sw1/p-h1` and so on. Budgets of hosts and links are given by host. */
export function star(
  hosts: readonly string[],
  budgets: {
    readonly hosts?: Readonly<Record<string, InventoryHost["moveBudget"]>>;
    readonly links?: Readonly<Record<string, InventoryLink["moveBudget"]>>;
  } = {},
): Inventory {
  return {
    hosts: hosts.map((name) => {
      const moveBudget = budgets.hosts?.[name];
      return {
        name: hostName(name),
        uri: `qemu+tcp://${name}/system`,
        moveBudget,
      };
    }),
    switches: [{ name: "sw1", bridge: "br0", ovsdb: "unix:/sw1.sock" }],
    links: hosts.map((name) => {
      const moveBudget = budgets.links?.[name];
      return {
        a: { device: name, port: "up0" },
        b: { device: "sw1", port: `p-${name}` },
        moveBudget,
      };
    }),
    probes: [],
    services: [],
  };
}

export const vmNumber = (number: number): VmId => vmId(number.toString(16).padStart(32, "0"));

type Change = {
  readonly priority?: number;
  readonly origin?: MoveOrigin;
  readonly askedAt?: string;
  readonly maxRateBps?: number;
};

/** `waitingMove("m3", "vm1 h1 h2")`. The number in the ID determines the order of requests. */
export function waitingMove(id: string, path: string, change: Change = {}): MoveWaiting {
  const second = Number(id.replaceAll(/\D/g, "") || "0");
  return {
    request: {
      ...runningMove(id, path, change.maxRateBps),
      asked: { origin: change.origin ?? "operator", priority: change.priority ?? 0 },
    },
    askedAt: change.askedAt ?? new Date(1_800_000_000_000 + second * 1000).toISOString(),
  };
}

export function runningMove(id: string, path: string, maxRateBps?: number): MoveInFlight {
  const [vmName = "", source = "", target = ""] = path.split(" ");
  return {
    id: moveId(id),
    vm: vmNumber(Number(vmName.replaceAll(/\D/g, "") || "0")),
    vmName,
    source: hostName(source),
    target: hostName(target),
    maxRateBps,
  };
}

export const hostNames = (count: number): readonly HostName[] =>
  Array.from({ length: count }, (_, index) => hostName(`h${index + 1}`));
