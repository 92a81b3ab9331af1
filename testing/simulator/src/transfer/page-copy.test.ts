import { beforeAll, describe, expect, it } from "vitest";
import {
  closerSamples,
  dirtyCurve,
  firstSampleMs,
  longSampleMs,
  runPreCopy,
  withPulse,
  worstOf,
} from "@trunkline/migration";
import type { DirtyCurve, PreCopyRun } from "@trunkline/migration";
import type { DirtySample } from "@trunkline/model";
import { SeededRandom } from "../clock/seeded-random.ts";
import { measuredCopies } from "./measured-copies.fixture.ts";
import { copyMsOf, dirtiedMiB } from "./page-copy.fixture.ts";
import type { PageCopy } from "./page-copy.fixture.ts";

const mib = 1024 * 1024;

/** Random loads and link speeds. */
const copies = Array.from({ length: 1_000 }, (_, at): PageCopy => {
  const random = new SeededRandom(at);
  return {
    habit: random.next() < 0.5 ? "walks" : "jumps",
    setMiB: Math.ceil(60 * random.next() ** 2),
    writesMiBps: 24 * random.next() ** 2,
    memoryMiB: Math.round(80 + 60 * random.next()),
    sendsMiBps: 6 + 18 * random.next(),
    maxDowntimeMs: [100, 300, 300, 800][random.below(4)] ?? 300,
  };
});

const run = ({ memoryMiB, sendsMiBps, maxDowntimeMs }: PageCopy, dirty: DirtyCurve): PreCopyRun =>
  runPreCopy({
    memoryBytes: memoryMiB * mib,
    dirty,
    bytesPerMs: (sendsMiBps * mib) / 1000,
    stoppedBytesPerMs: 100_000,
    maxDowntimeMs,
  });

const exact = (copy: PageCopy): DirtyCurve => ({
  corners: Array.from({ length: 40 }, (_, at): DirtySample => {
    const overMs = 50 * 1.2 ** at;
    return { overMs, bytes: dirtiedMiB(copy, overMs) * mib };
  }),
});

describe("copies by QEMU", () => {
  const shareOf = (isRight: (copy: PageCopy, totalMs: number | null) => boolean): number =>
    measuredCopies.filter(([copy, totalMs]) => isRight(copy, totalMs)).length / measuredCopies.length;

  it("end, or do not, as in the simulation page by page", () => {
    expect(shareOf((copy, totalMs) => Number.isFinite(copyMsOf(copy)) === (totalMs !== null))).toBeGreaterThan(0.97);
  });

  it("end, or do not, as in the model of rounds", () => {
    expect(shareOf((copy, totalMs) => run(copy, exact(copy)).converges === (totalMs !== null))).toBeGreaterThan(0.97);
  });
});

describe("a simulated copy page by page", () => {
  const truths = new Map<PageCopy, number>();
  beforeAll(() => {
    for (const copy of copies) truths.set(copy, copyMsOf(copy));
  });
  const rightShare = (curveOf: (copy: PageCopy, at: number) => DirtyCurve): number =>
    copies.filter((copy, at) => run(copy, curveOf(copy, at)).converges === Number.isFinite(truths.get(copy))).length /
    copies.length;
  /** Like QEMU: samples every sixteenth page, and reports whole MiB per second. */
  const measure = (copy: PageCopy, overMs: number, random: SeededRandom): DirtySample => {
    const pages = dirtiedMiB(copy, overMs) * 256;
    let sampled = 0;
    for (let page = 0; page < pages; page += 1) if (random.next() < 1 / 16) sampled += 1;
    return { overMs, bytes: ((Math.floor((sampled * 16 * 1000) / 256 / overMs) + 0.5) * mib * overMs) / 1000 };
  };
  const measuredCurve =
    (canMeasureShortly: boolean) =>
    (copy: PageCopy, at: number): DirtyCurve => {
      const random = new SeededRandom(copies.length + at);
      const longMs = longSampleMs((copy.memoryMiB * 1000) / copy.sendsMiBps) ?? firstSampleMs;
      const samples = [firstSampleMs, longMs, ...closerSamples(copy.maxDowntimeMs, longMs)]
        .filter((ms) => canMeasureShortly || ms >= 1000)
        .map((ms) => measure(copy, ms < 1000 ? ms : 1000 * Math.round(ms / 1000), random));
      const few = samples.slice(0, 2);
      const needsNoMore = run(copy, dirtyCurve([...few, worstOf(few)])).converges;
      return withPulse(dirtyCurve(needsNoMore ? few : samples));
    };

  it("sometimes ends, and sometimes does not", () => {
    const ended = [...truths.values()].filter(Number.isFinite).length / copies.length;
    expect(ended).toBeGreaterThan(0.5);
    expect(ended).toBeLessThan(0.95);
  });

  it("agrees with the model of rounds", () => {
    expect(rightShare(exact)).toBeGreaterThan(0.97);
    const errors = copies.flatMap((copy) => {
      const ms = truths.get(copy) ?? Number.POSITIVE_INFINITY;
      return Number.isFinite(ms) ? [Math.abs(run(copy, exact(copy)).copyMs / ms - 1)] : [];
    });
    expect(errors.filter((error) => error < 0.1).length / errors.length).toBeGreaterThan(0.9);
  });

  it("is predicted by measuring its guest", () => {
    expect(rightShare(measuredCurve(true))).toBeGreaterThan(0.97);
  });

  it("is predicted less reliably if measurements take whole seconds, as in QEMU before 8.2", () => {
    expect(rightShare(measuredCurve(false))).toBeGreaterThan(0.94);
  });
});
