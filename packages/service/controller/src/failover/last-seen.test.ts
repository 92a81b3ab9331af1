import { hostName, vmId, calendar } from "@trunkline/model";
import type { HostName, HostObservation, LastSeenVm, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { areAsKnown, areAsListed, seenSince } from "./last-seen.ts";

const vm = vmId("11111111-1111-4111-8111-111111111111");
const [h1, h2] = [hostName("h1"), hostName("h2")];

const second = (at: number): string => new Date(at * 1_000).toISOString();

/** `h1 running`, `h2 paused/migration`. */
const copy = (line: string, isLastSeen = false, observedAt = second(0)): VmObservation => {
  const [host = "", state = ""] = line.split(" ");
  const [power, reason = "booted"] = state.split("/");
  const known = { id: vm, name: "app1", memoryMiB: 512, macs: [], persistent: true, vcpus: 1 };
  return { ...known, host: hostName(host), power, reason, isLastSeen, observedAt } as unknown as VmObservation;
};

interface Circumstances {
  readonly silent?: readonly HostName[];
  /** Hosts that have just returned after a failure. */
  readonly failing?: readonly HostName[];
  readonly moving?: readonly VmId[];
  /** Seconds at which the VM arrived on its last known host, and at which h1 was observed. */
  readonly cameAt?: number;
  readonly h1At?: number;
}

function after(
  was: string | undefined,
  copies: readonly VmObservation[],
  { silent = [], failing = [], moving = [], cameAt, h1At = 0 }: Circumstances = {},
): string {
  const hosts = [h1, h2, hostName("h3")].map(
    (name) =>
      ({
        name,
        reach: { kind: silent.includes(name) ? "unreachable" : "up" },
        observedAt: second(name === h1 ? h1At : 0),
      }) as HostObservation,
  );
  const before = was === undefined ? [] : [{ ...copy(was), startsWithHost: true, hostStartsIt: false } as LastSeenVm];
  const { changed, gone } = seenSince({
    timeline: calendar,
    snapshot: { hosts, vms: copies } as unknown as Snapshot,
    known: new Map(before.map((known) => [known.id, known])),
    failing: new Set([...silent, ...failing]),
    between: new Set(moving),
    ends: new Map(),
    cameAt: new Map(cameAt === undefined ? [] : [[vm, second(cameAt)]]),
  });
  if (gone.length > 0) return "gone";
  return changed
    .map(({ host, power, startsWithHost, hostStartsIt }) => {
      const by = [startsWithHost ? " controller" : "", hostStartsIt ? " host" : ""].join("");
      return `${host} ${power}${by}`;
    })
    .join(", ");
}

describe("the last known host of a VM", () => {
  it("is the host that failed right after the VM moved there, not a host with an old definition", () => {
    const copies = [copy("h1 shutoff"), copy("h2 shutoff")];
    expect(after("h3 running", copies, { failing: [h2] })).toBe("h2 shutoff controller host");
  });

  it("is the host that runs the VM, and is forgotten after the VM was removed", () => {
    expect(after(undefined, [copy("h1 running")])).toBe("h1 running");
    expect(after("h1 running", [copy("h1 running")])).toBe("");
    expect(after("h1 running", [copy("h1 shutoff"), copy("h2 running")])).toBe("h2 running controller host");
    expect(after("h1 running", [copy("h1 shutoff")])).toBe("h1 shutoff controller");
    expect(after("h1 running", [])).toBe("gone");
  });

  it("is still its silent host, unless another host runs the VM", () => {
    const silent = [h1];
    expect(after("h1 running", [copy("h1 running", true)], { silent })).toBe("");
    expect(after("h1 running", [copy("h1 running", true), copy("h2 shutoff")], { silent })).toBe("");
    expect(after("h1 running", [copy("h2 running")], { silent })).toBe("h2 running controller host");
  });

  it("is the target of a migration that ended after the last observation, until the hosts are observed again", () => {
    expect(after("h1 running", [copy("h2 running")], { cameAt: 5 })).toBe("");
    expect(after("h1 running", [], { cameAt: 5 })).toBe("");
    expect(after("h1 running", [copy("h2 running", false, second(6))], { cameAt: 5 })).toBe(
      "h2 running controller host",
    );
    expect(after("h1 running", [], { cameAt: 5, h1At: 6 })).toBe("gone");
  });

  it("is not the target of a migration whose copy still waits for its memory", () => {
    const copies = [copy("h1 paused/migration"), copy("h2 paused/migration")];
    expect(after("h1 running", copies, { moving: [vm] })).toBe("");
    expect(after("h1 running", [copy("h2 paused/user"), copy("h1 shutoff")])).toBe("h2 paused controller host");
  });

  it("needs an update only if the hosts or power states of the copies have changed", () => {
    const running = copy("h1 running");
    const known = new Map([[vm, running as unknown as LastSeenVm]]);
    expect(areAsKnown([copy("h1 running", true, second(9))], known)).toBe(true);
    expect(areAsListed([copy("h1 running", true, second(9))], [running])).toBe(true);
    for (const others of [[], [copy("h2 running")], [copy("h1 paused")], [running, copy("h2 shutoff")]]) {
      expect(areAsKnown(others, known)).toBe(false);
      expect(areAsListed(others, [running])).toBe(false);
    }
  });
});
