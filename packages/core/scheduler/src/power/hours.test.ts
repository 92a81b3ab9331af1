import { describe, expect, it } from "vitest";
import { parseHours, whyAllAwake } from "./hours.ts";

describe("hours in which hosts may sleep", () => {
  const nights = ["mon-fri 19:00-07:00", "sat-sun"];

  it("may cross midnight and the end of the week", () => {
    const awakeAt = (at: string): boolean => whyAllAwake(nights, "UTC", at) !== null;
    // 2026-01-01 is a Thursday.
    expect(["2026-01-01T06:59:00Z", "2026-01-01T07:00:00Z", "2026-01-01T19:00:00Z"].map(awakeAt)).toEqual([
      false,
      true,
      false,
    ]);
    expect(["2026-01-03T12:00:00Z", "2026-01-05T06:00:00Z", "2026-01-05T12:00:00Z"].map(awakeAt)).toEqual([
      false,
      true,
      true,
    ]);
    expect(whyAllAwake([], "UTC", "2026-01-01T12:00:00Z")).toBeNull();
  });

  it("use their own time zone", () => {
    expect(whyAllAwake(nights, "Asia/Tokyo", "2026-01-01T12:00:00Z")).toBeNull();
    expect(whyAllAwake(nights, "Europe/Vienna", "2026-01-01T06:30:00Z")).toContain("Europe/Vienna");
  });

  it("are rejected if the text is invalid", () => {
    for (const text of ["", "mon-xyz", "mon 25:00-07:00", "mon 07:00", "monday"])
      expect(parseHours(text)).toBeUndefined();
  });
});
