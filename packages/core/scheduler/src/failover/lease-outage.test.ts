import { hostName } from "@trunkline/model";
import type { HostLease } from "@trunkline/model";
import { expect, it } from "vitest";
import { leasesToRelease, spreadSample } from "./lease-outage.ts";

const [a, b, c, d, e, f, g] = ["a", "b", "c", "d", "e", "f", "g"].map(hostName);
const lease = (host = hostName("none"), releasedAt?: string): HostLease => ({
  host,
  number: 1,
  generation: 1,
  owner: host,
  renewS: 20,
  deadAfterS: 140,
  problem: null,
  ...(releasedAt === undefined ? {} : { releasedAt }),
});
const renewed = (host = hostName("none"), renewedAgoS = 5) => ({ host, renewedAgoS });

it("releases leases if two hosts and a third of all cannot renew them", () => {
  const three = [lease(a), lease(b), lease(c)];
  expect(leasesToRelease(three, [renewed(a, 40), renewed(b, 55), renewed(c)])).toEqual([a, b]);
  const seven = [a, b, c, d, e, f, g].map((host) => lease(host));
  expect(leasesToRelease(seven, [renewed(a, 40), renewed(b, 40)])).toEqual([]);
});

it("lets a single host be reset, because its VMs can run elsewhere", () => {
  expect(leasesToRelease([lease(a), lease(b)], [renewed(a, 60), renewed(b)])).toEqual([]);
  expect(leasesToRelease([lease(a), lease(b), lease(c)], [renewed(a, 60), renewed(b, 39)])).toEqual([]);
});

it("counts hosts whose leases were released before", () => {
  const leases = [lease(a, "2026-01-01T00:00:00Z"), lease(b), lease(c)];
  expect(leasesToRelease(leases, [renewed(b, 40), renewed(c)])).toEqual([b]);
});

const numbers = (length: number): readonly number[] => Array.from({ length }, (_, index) => index);

it.each([17, 40, 200, 1_000])("every sample of %i hosts contains a host of each consecutive third", (count) => {
  const hosts = numbers(count);
  for (const round of numbers(20)) {
    const sample = spreadSample(hosts, 16, round);
    expect(new Set(sample).size).toBe(16);
    const missed = hosts.filter((first) => !sample.some((host) => (host - first + count) % count < count / 3));
    expect(missed).toEqual([]);
  }
});

it.each([0, 3, 16, 17, 200])("successive samples cover all of %i hosts in the fewest rounds", (count) => {
  const sampled = numbers(Math.ceil(count / 16)).flatMap((round) => spreadSample(numbers(count), 16, round + 195));
  expect(new Set(sampled).size).toBe(count);
});
