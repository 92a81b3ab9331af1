import { describe, expect, it } from "vitest";
import { domByUuid } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { measureDirtyRate } from "./dirty-rate.ts";
import type { Ask } from "../monitor.ts";

const dom = domByUuid(vmId("00000000-0000-4000-8000-000000000001"));
const never = new AbortController().signal;

/** Simulates a libvirt whose QEMU returns these answers in order. @returns the commands that QEMU received, too. */
function monitorOf(answers: readonly unknown[]): { readonly ask: Ask; readonly commands: readonly unknown[] } {
  const commands: unknown[] = [];
  const ask = async (procedure: string, args: object): Promise<unknown> => {
    await Promise.resolve();
    if (procedure === "connectGetAllDomainStats")
      return { records: [{ params: [{ field: "balloon.maximum", type: "ullong", value: 262_144n }] }] };
    if (!("command" in args)) throw new Error(`nobody should ask ${procedure}`);
    commands.push(JSON.parse(String(args.command)));
    return { result: JSON.stringify(answers[commands.length - 1]) };
  };
  return { ask: ask as unknown as Ask, commands };
}

describe("measuring the dirty rate for a tenth of a second", () => {
  it("requests milliseconds from QEMU, and uses the actual duration", async () => {
    // Answer of QEMU 10.0.2 for a guest that rewrites 8 MiB at 60 MiB/s.
    const measured = { status: "measured", "sample-pages": 16_384, "dirty-rate": 44, mode: "page-sampling" };
    const { ask, commands } = monitorOf([
      { return: {} },
      { return: { status: "measuring", "calc-time": 100 } },
      { return: { ...measured, "calc-time-unit": "millisecond", "calc-time": 111 } },
    ]);
    const sample = await measureDirtyRate(ask, dom, 100, never);
    expect(sample?.overMs).toBe(111);
    expect((sample?.bytes ?? 0) / 1024 / 1024).toBeCloseTo(4.94, 2);
    expect(commands[0]).toEqual({
      execute: "calc-dirty-rate",
      arguments: { "calc-time": 100, "calc-time-unit": "millisecond", "sample-pages": 16_384 },
    });
  });

  it("returns nothing if QEMU does not support milliseconds", async () => {
    const desc = "Parameter 'calc-time-unit' is unexpected";
    const { ask, commands } = monitorOf([{ error: { class: "GenericError", desc } }]);
    expect(await measureDirtyRate(ask, dom, 100, never)).toBeUndefined();
    expect(commands).toHaveLength(1);
  });
});
