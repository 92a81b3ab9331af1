import { hostName } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { at, host, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { LoadHistory } from "./load-history.ts";

const reading = (second: number, ratio: number | null, hostRatio = 0.5) => ({
  ...snapshot(
    [host("h1", 4_096, { cpuUsedRatio: hostRatio })],
    [{ ...vm("vm1 h1 512"), vcpus: 4, cpuUsedRatio: ratio }],
  ),
  takenAt: at(second),
});
const ratioOf = (history: LoadHistory, now: ReturnType<typeof reading>): number | null | undefined =>
  history.smooth(now).vms[0]?.cpuUsedRatio;

describe("average loads", () => {
  it("hardly change by one peak, but follow a lasting change", () => {
    const history = new LoadHistory(300_000);
    for (let second = 0; second <= 600; second += 60) history.add(reading(second, 0.1));
    history.add(reading(660, 1));
    expect(ratioOf(history, reading(660, 1))).toBeLessThan(0.3);
    for (let second = 720; second <= 2_400; second += 60) history.add(reading(second, 1));
    expect(ratioOf(history, reading(2_400, 1))).toBeGreaterThan(0.98);
  });

  it("count a burst after the first hour, and remember it for days", () => {
    const history = new LoadHistory(300_000);
    const burstAt = (second: number, ratio: number): number => {
      history.add(reading(second, ratio));
      return history.bursts().ofVms.get(vmNumber(1)) ?? 0;
    };
    expect(burstAt(0, 0.1)).toBe(0);
    expect(burstAt(60, 0.5)).toBe(0);
    expect(burstAt(3_600, 0.1)).toBeGreaterThan(0.4);
    expect(burstAt(14 * 86_400, 0.1)).toBeCloseTo(0, 2);
  });

  it("expect the usual bursts of the cluster from a VM that had none", () => {
    const history = new LoadHistory(300_000);
    const withQuietVm = (snapshot: Snapshot): Snapshot => ({
      ...snapshot,
      vms: snapshot.vms.flatMap((vm) => [vm, { ...vm, id: vmNumber(2), cpuUsedRatio: 0.1 }]),
    });
    history.add(withQuietVm(reading(0, 0.1)));
    history.add(withQuietVm(reading(3_600, 0.5)));
    expect(history.bursts().ofVms.get(vmNumber(2))).toBeCloseTo(0.26);
  });

  it("remember the peak of the cluster during the night", () => {
    const history = new LoadHistory(300_000);
    history.add(reading(0, 1));
    history.add(reading(43_200, 0));
    expect(history.bursts().peakThreads).toBeCloseTo(3.5, 1);
  });

  it("are weighted by time, not by the number of readings", () => {
    const [often, seldom] = [new LoadHistory(300_000), new LoadHistory(300_000)];
    for (const history of [often, seldom]) history.add(reading(0, 0));
    for (let second = 1; second <= 120; second += 1) often.add(reading(second, 1));
    seldom.add(reading(120, 1));
    expect(ratioOf(often, reading(120, 1))).toBeCloseTo(ratioOf(seldom, reading(120, 1)) ?? NaN, 9);
  });

  it("keep a host's own load when its VMs leave", () => {
    const history = new LoadHistory(300_000);
    history.add(reading(0, 0.5, 0.5));
    const gone = { ...reading(60, 0.5, 0.5), vms: [] };
    // The host uses 8 of 16 threads, 2 of them for its VM.
    expect(history.smooth(gone).hosts[0]?.figures?.cpuUsedRatio).toBeCloseTo(6 / 16, 9);
  });

  it("start again after a gap in the readings", () => {
    const history = new LoadHistory(300_000);
    history.add(reading(0, 0.5));
    history.add(reading(90, 0.5));
    expect([...history.young(reading(90, 0.5), 120_000)]).toEqual([
      [vmNumber(1), "its load has been measured for 90 of 120 s"],
    ]);
    history.add(reading(120, 0.5));
    expect(history.young(reading(120, 0.5), 120_000).size).toBe(0);
    history.add(reading(121, null));
    expect(history.young(reading(121, null), 120_000).size).toBe(1);
  });

  it("follow a VM that has just migrated, until its new host should have a reading", () => {
    const history = new LoadHistory(300_000);
    const loadAt = (second: number) => {
      const unread = reading(second, null);
      const migrated = { ...unread, vms: unread.vms.map((one) => ({ ...one, host: hostName("other") })) };
      history.add(migrated);
      return history.smooth(migrated).vms[0]?.cpuUsedRatio;
    };
    history.add(reading(0, 0.5));
    expect([loadAt(10), loadAt(400)]).toEqual([0.5, null]);
  });

  it("ignore a silent host, so a VM that starts elsewhere has no history", () => {
    const history = new LoadHistory(300_000);
    for (const second of [0, 60, 120]) history.add(reading(second, 0.5));
    const silent = reading(180, 0.5);
    history.add({ ...silent, vms: silent.vms.map((one) => ({ ...one, isLastSeen: true })) });
    history.add(reading(240, 0.5));
    expect([...history.young(reading(240, 0.5), 120_000).values()]).toEqual([
      "its load has been measured for 0 of 120 s",
    ]);
  });

  it("leave VMs without readings as they are, and ignore snapshots that are not newer", () => {
    const history = new LoadHistory(300_000);
    expect(history.smooth(reading(0, 0.7))).toEqual(reading(0, 0.7));
    history.add(reading(10, 0.2));
    history.add(reading(10, 1));
    expect(ratioOf(history, reading(10, 1))).toBe(0.2);
  });
});
