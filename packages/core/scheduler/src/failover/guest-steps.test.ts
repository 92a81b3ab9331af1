import type { GuestSigns } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { nextGuestStep } from "./guest-steps.ts";
import type { GuestWatch } from "./guest-steps.ts";

const working: GuestSigns = { agent: "answers", ioBytes: 0 };
const hanging: GuestSigns = { agent: "silent", ioBytes: 7 };

/** Checks the guest every 10 s. @returns the seconds at which it was reset. */
function resetsOf(signsAt: (second: number) => GuestSigns, untilS = 600): readonly number[] {
  const resets: number[] = [];
  let watch: GuestWatch | undefined;
  for (let second = 0; second <= untilS; second += 10) {
    const step = nextGuestStep(watch, signsAt(second), second * 1000);
    ({ watch } = step);
    if (step.resets !== undefined) resets.push(second);
  }
  return resets;
}

describe("a guest whose agent has answered", () => {
  it("is reset when it is silent and idle, and not again before its agent answers", () => {
    expect(resetsOf((second) => (second < 100 ? working : hanging))).toEqual([220]);
  });

  it("is left alone while it reads, writes or sends", () => {
    expect(resetsOf((second) => (second < 100 ? working : { agent: "silent", ioBytes: second }))).toEqual([]);
  });

  it("is left alone if its I/O is unknown, or if it stopped its agent", () => {
    expect(resetsOf((second) => (second < 100 ? working : { agent: "silent", ioBytes: undefined }))).toEqual([]);
    expect(resetsOf((second) => (second < 100 ? working : { agent: "absent", ioBytes: 7 }))).toEqual([]);
  });

  it("is reset three times an hour at most", () => {
    const everyTenMinutes = (second: number): GuestSigns => (second % 600 < 100 ? working : hanging);
    expect(resetsOf(everyTenMinutes, 7_200)).toEqual([220, 820, 1_420, 3_820, 4_420, 5_020]);
  });
});

it("a guest whose agent never answered is never reset", () => {
  expect(resetsOf(() => hanging)).toEqual([]);
});
