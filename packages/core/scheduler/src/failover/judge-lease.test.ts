import { hostName } from "@trunkline/model";
import type { HostLease } from "@trunkline/model";
import { expect, it } from "vitest";
import { judgeLease } from "./judge-lease.ts";
import type { LeaseObservation } from "./judge-lease.ts";

const lease: HostLease = {
  host: hostName("kvm1"),
  number: 1,
  generation: 3,
  owner: "kvm1",
  renewS: 20,
  deadAfterS: 140,
  problem: null,
};
const dead: LeaseObservation = {
  by: hostName("kvm2"),
  state: "DEAD",
  generation: 3,
  owner: "kvm1",
  renewedAgoS: 150,
  unchangedS: 141,
};
const other = { ...dead, by: hostName("kvm3") };

it("a host is proven off only if all other hosts report its last lease as dead", () => {
  expect(judgeLease(lease, [dead, other], 145).state).toBe("dead");
  for (const state of ["FREE", "UNKNOWN", "FAIL", "LIVE"] as const)
    expect(judgeLease(lease, [dead, { ...other, state }], 145).state).toBe("unknown");
  // The other host has not read the storage since the lease could last be renewed, or has shorter timers.
  expect(judgeLease(lease, [{ ...dead, unchangedS: 139 }], 145).state).toBe("unknown");
  expect(judgeLease(lease, [], 145).state).toBe("unknown");
  expect(judgeLease(lease, [{ ...dead, generation: 4 }], 145).state).toBe("unknown");
  expect(judgeLease(lease, [{ ...dead, owner: "kvm9" }], 145).state).toBe("unknown");
  expect(judgeLease({ ...lease, problem: "no watchdog device is active" }, [dead], 145).why).toContain("watchdog");
  expect(judgeLease(undefined, [dead], 145)).toEqual({ state: "unknown", why: null });
});

it("a renewal since the host is silent shows that it runs, and an earlier renewal does not", () => {
  const live = { ...dead, state: "LIVE" } as const;
  expect(judgeLease(lease, [{ ...live, renewedAgoS: 5 }], 30).state).toBe("renewed");
  expect(judgeLease(lease, [{ ...live, renewedAgoS: 5 }], 20)).toEqual({
    state: "unknown",
    why: "its lease on the shared storage ends in 135 s",
    isLive: true,
  });
  expect(judgeLease(lease, [{ ...live, renewedAgoS: 5, owner: "kvm9" }], 30).state).toBe("unknown");
});

it("a host can be reset only if its dead lease would prove the reset", () => {
  const live = { ...dead, state: "LIVE", renewedAgoS: 5 } as const;
  const ready = { ...lease, acceptsReset: true };
  expect(judgeLease(ready, [live], 60).reset).toEqual({ by: "kvm2", withinS: 140 });
  expect(judgeLease(lease, [live], 60).reset).toContain("sanlk-resetd");
  expect(judgeLease(ready, [{ ...live, generation: 4 }], 60).reset).toContain("new lease");
  expect(judgeLease({ ...ready, problem: "no watchdog device is active" }, [live], 60).reset).toContain("watchdog");
  expect(judgeLease({ ...ready, releasedAt: "2026-01-01T00:00:00Z" }, [live], 60).reset).toContain("give up");
});
