import { describe, expect, it } from "vitest";
import { judgePower } from "./judge-power.ts";

const uuid = "4c4c4544-0042-3510-8054-b7c04f4a3232";

describe("the power state of a host", () => {
  it("is off if the power control reports off and libvirt is silent, and on if either shows that the host is on", () => {
    expect(judgePower([{ state: "off", watts: 4 }], { answers: false })).toEqual({ power: "off", watts: 4 });
    expect(judgePower([{ state: "on", watts: 180 }], { answers: false })).toEqual({ power: "on", watts: 180 });
    expect(judgePower([], { answers: true })).toEqual({ power: "on" });
    expect(judgePower([{ state: "unknown", why: "silent" }], { answers: true })).toEqual({ power: "on" });
  });

  it("is unknown if the power control reports off but libvirt answers", () => {
    expect(judgePower([{ state: "off" }], { answers: true })).toMatchObject({ power: "unknown" });
  });

  it("is unknown if two power controls contradict each other", () => {
    expect(judgePower([{ state: "off" }, { state: "on" }], { answers: false })).toMatchObject({ power: "unknown" });
  });

  it("is unknown if the power control belongs to another machine", () => {
    const other = { state: "off", machineUuid: "00000000-0000-4000-8000-000000000001" } as const;
    expect(judgePower([other], { answers: false, hostUuid: uuid })).toMatchObject({ power: "unknown" });
    const own = { state: "off", machineUuid: uuid } as const;
    expect(judgePower([own], { answers: false, hostUuid: uuid.toUpperCase() })).toEqual({ power: "off" });
  });

  it.each([
    ["as text", "4c4c4544-0042-3510-8054-b7c04f4a3232"],
    ["with its first three fields reversed", "44454c4c-4200-1035-8054-b7c04f4a3232"],
    ["completely reversed", "32324a4f-c0b7-5480-1035-420044454c4c"],
    ["completely reversed, and printed by ipmitool 1.8.18", "4f4a3232-b7c0-8054-1035-420044454c4c"],
  ])("is accepted with the UUID of the host %s", (_, machineUuid) => {
    expect(judgePower([{ state: "off", machineUuid }], { answers: false, hostUuid: uuid })).toEqual({ power: "off" });
  });

  it("is unknown, with all reasons, if no power control answers", () => {
    const readings = [
      { state: "unknown", why: "ipmi is silent" } as const,
      { state: "unknown", why: "refused" } as const,
    ];
    expect(judgePower(readings, { answers: false })).toEqual({ power: "unknown", why: "ipmi is silent; refused" });
    expect(judgePower([], { answers: false })).toMatchObject({ power: "unknown" });
  });
});
