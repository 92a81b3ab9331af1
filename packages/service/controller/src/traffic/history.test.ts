import { vmId } from "@trunkline/model";
import type { TrafficHistory } from "@trunkline/model";
import { expect, it } from "vitest";
import { averagedPeers, withSample } from "./history.ts";
import type { PeerSample } from "./history.ts";

const vm = vmId("00000000-0000-4000-8000-000000000001");
const counted = { sentBps: 0, receivedBps: 0 };
const nic = "52:54:00:00:00:01";
const peer = (name: string, bps: number): PeerSample => ({
  kind: "routed",
  name,
  nic,
  nextHop: nic,
  sentBps: bps,
  receivedBps: bps,
});

function played(minutes: number, peersAt: (hour: number) => readonly PeerSample[]): readonly TrafficHistory[] {
  const all: TrafficHistory[] = [];
  for (let minute = 0; minute < minutes; minute += 1)
    all.push(withSample(all.at(-1), { vm, atMs: minute * 60_000, counted, peers: peersAt(minute / 60) }));
  return all;
}

const steadyOf = (name: string) => (history: TrafficHistory) =>
  averagedPeers(history).find((one) => one.name === name)?.steady.sentBps ?? 0;

it.each([6, 13.5, 19])(
  "a nightly backup of three hours from hour %d on never counts, but steady traffic does",
  (start) => {
    const all = played(2 * 1_440, (hour) => [
      peer("db", 100e6),
      ...(hour % 24 >= start && hour % 24 < start + 3 ? [peer("backup", 5e9)] : []),
    ]);
    expect(new Set(all.map(steadyOf("backup")))).toEqual(new Set([0]));
    expect(new Set(all.slice(2).map(steadyOf("db")))).toEqual(new Set([100e6]));
  },
);

it("the traffic of a working day counts all night", () => {
  const all = played(3 * 1_440, (hour) => (hour % 24 >= 8 && hour % 24 < 18 ? [peer("office", 240e6)] : []));
  expect(Math.min(...all.slice(2 * 1_440).map(steadyOf("office")))).toBeGreaterThan(70e6);
});

it("100,000 busy addresses neither displace a steady peer nor grow a history beyond 8 KiB", () => {
  let count = 0;
  const stranger = (): PeerSample => peer(`2001:db8:aaaa:bbbb:cccc:dddd:${(count += 1)}`, 10e9);
  const all = played(1_010, (hour) => [peer("db", 1e6), ...Array.from({ length: hour < 1 / 6 ? 0 : 100 }, stranger)]);
  expect(count).toBe(100_000);
  expect(Math.max(...all.map((history) => JSON.stringify(history).length))).toBeLessThan(8_192);
  expect(all.slice(-1).map(steadyOf("db"))).toEqual([1e6]);
});
