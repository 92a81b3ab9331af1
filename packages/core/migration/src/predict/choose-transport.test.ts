import { describe, expect, it } from "vitest";
import type { HostFacts } from "@trunkline/model";
import { facts, host } from "../checks/facts.fixture.ts";
import type { MoveFacts } from "../checks/facts.ts";
import { chooseTransfer } from "./choose-transfer.ts";
import { chooseTransport, needsPathTest } from "./choose-transport.ts";
import type { ChosenTransport, TransportQuestion } from "./choose-transport.ts";
import { paceOf } from "./pace.ts";
import type { FinishedMove } from "./pace.ts";
import { predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";
import { relayBufferMs } from "./relayed-copy.ts";

const MiB = 1024 * 1024;
const hostWith = (libvirt: number, qemu: number): { readonly known: true; readonly value: HostFacts } => ({
  known: true,
  value: host({
    libvirtVersion: { major: libvirt, minor: 3, patch: 0 },
    hypervisorVersion: { major: qemu, minor: 0, patch: 0 },
  }),
});
const stream = { isEncrypted: false, mayPostCopy: false, isSingleConnection: true };
const guest = { memoryInUseBytes: 4096 * MiB, memoryMiB: 8192, history: [], rateBps: 1e9, maxDowntimeMs: 300 };
const idle = (count: number | undefined, starvedVm?: string): TransportQuestion["idle"] => [
  { host: "h1", count: 16 },
  { host: "h2", count, starvedVm },
];

interface Changes extends Partial<Omit<TransportQuestion, "facts" | "input">> {
  readonly facts?: Partial<MoveFacts>;
  readonly input?: Partial<PredictionInput>;
}

const chosen = (changes: Changes = {}): ChosenTransport => chooseTransport(questionOf(changes));

const questionOf = (changes: Changes): TransportQuestion => ({
  options: {},
  onPath: [],
  idle: idle(16),
  ...changes,
  facts: facts({ sourceHost: hostWith(11, 11), targetHost: hostWith(11, 11), stream, ...changes.facts }),
  input: { ...guest, ...changes.input },
});

/** A finished migration whose first round sent this much memory in this time. */
const moved = (memoryMiB: number, seconds: number, ratio?: number, connections = 1): FinishedMove => ({
  bytesSent: (memoryMiB * MiB) / (ratio ?? 1),
  totalMs: seconds * 1000,
  downtimeMs: 50,
  rounds: 2,
  phases: {},
  connections,
  copy: {
    firstRoundBytes: memoryMiB * MiB,
    firstRoundMs: seconds * 1000,
    dirtied: [],
    ...(ratio !== undefined && { compressedBytes: (memoryMiB * MiB) / ratio }),
  },
});

describe("compression", () => {
  it("is chosen on a slow link, with no more threads than idle processors", () => {
    expect(chosen()).toMatchObject({ kind: "zstd", connections: 4 });
    expect(chosen({ idle: idle(1.7) })).toMatchObject({ kind: "zstd", connections: 2 });
    expect(chosen({ input: { rateBps: 250e6 }, idle: idle(0.3) })).toMatchObject({ kind: "zstd", connections: 1 });
  });

  it("has a second connection if the link limits the processor time to what is idle", () => {
    expect(chosen({ input: { rateBps: 250e6 }, idle: idle(0.6) })).toMatchObject({ kind: "zstd", connections: 2 });
  });

  it.each<readonly [Changes, string]>([
    [{ idle: idle(0.6) }, "h2 has too few idle processors"],
    [{ idle: idle(16, "db") }, "db already waits for the processors of h2"],
    [{ idle: idle(undefined) }, "the processor load of h2 is unknown"],
    [{ input: { rateBps: undefined } }, "the rate of the link is not known yet"],
    [{ input: { rateBps: 10e9 } }, "compression is not faster than this link"],
    [{ input: { memoryInUseBytes: 64 * MiB } }, "too short"],
    [{ input: { history: [moved(4096, 34, 1.02)] } }, "hardly compressed"],
    [{ test: { bps: 1e9, bottleneck: "path", compressionBps: 4e7 } }, "compression is not faster than this link"],
    [{ test: { bps: 1e9, bottleneck: "hosts", compressionBps: 4e9 } }, "the processors limit the copy"],
    [{ facts: { sourceHost: hostWith(11, 10) }, relayProblem: "no python3" }, "safe only without"],
    [{ facts: { sourceHost: hostWith(11, 10) }, input: { rateBps: 25e9 } }, "safe only without"],
    [{ facts: { stream: { ...stream, mayPostCopy: true } } }, "post-copy needs a single connection"],
    [{ options: { compress: true } }, "XBZRLE needs a single connection"],
    [{ options: { transport: "plain" } }, "as requested"],
  ])("is not chosen with %j", (changes, reason) => {
    expect(chosen(changes)).toEqual({ kind: "plain", connections: 1, reason: expect.stringContaining(reason) });
  });

  it("learns only from copies that are large enough", () => {
    const small = moved(20, 1, 1.01);
    expect(chosen({ options: { transport: "zstd" }, input: { history: [small] } }).compression).toMatchObject({
      ratio: 2,
      source: "assumed",
    });
    const { compression } = chosen({
      options: { transport: "zstd" },
      input: { history: [small, moved(4096, 10, 3.5)] },
    });
    expect(compression).toMatchObject({ ratio: expect.closeTo(3.5), source: "as in its last migration" });
  });

  it("uses a link rate that an uncompressed copy has shown, but not one that a compressed copy has shown", () => {
    const on = (move: FinishedMove): string => chosen({ input: { rateBps: undefined, pace: paceOf([move]) } }).kind;
    expect([on(moved(1024, 34)), on(moved(1024, 34, 3))]).toEqual(["zstd", "plain"]);
  });

  it("is refused if it is requested for a host that cannot compress", () => {
    const options = { transport: "zstd" } as const;
    expect(chosen({ options, idle: idle(0) })).toMatchObject({ kind: "zstd", connections: 2 });
    expect(chosen({ options, facts: { targetHost: hostWith(9, 7) } }).isImpossible).toBe(true);
  });

  it("shortens the prediction only as far as the processors allow, but always saves bytes", () => {
    const plain = predict(guest);
    const [fast, slow] = [100e9, 1e9].map((bps) =>
      predict({ ...guest, compression: { ratio: 4, source: "measured", bps } }),
    );
    expect((fast?.totalMs ?? 0) / plain.totalMs).toBeCloseTo(0.27, 1);
    expect((slow?.totalMs ?? 0) / plain.totalMs).toBeCloseTo(1, 1);
    expect((slow?.bytes ?? 0) / plain.bytes).toBeCloseTo(0.3, 1);
  });
});

describe("a relay", () => {
  const older = (changes: Changes = {}): ChosenTransport =>
    chosen({ ...changes, facts: { sourceHost: hostWith(11, 10), ...changes.facts } });
  const disks = { capacityBytes: 2e10, allocatedBytes: 1e10, largestBytes: 2e10 };

  it.each<Changes>([
    { facts: { targetHost: hostWith(9, 11) } },
    { facts: { sourceHost: hostWith(9, 7) } },
    { facts: { sourceHost: hostWith(11, 10) } },
    { input: { disks } },
    { input: { disks, history: [moved(4096, 34, 1.02)] } },
  ])("compresses what QEMU cannot compress safely, case %#", (changes) => {
    expect(chosen(changes)).toMatchObject({ kind: "relay", connections: 1 });
  });

  it.each<readonly [string, Changes]>([
    ["encrypted", { facts: { stream: { ...stream, isEncrypted: true } } }],
    ["post-copy", { facts: { stream: { ...stream, mayPostCopy: true } } }],
    ["peer-to-peer", { facts: { driver: "peer-to-peer" } }],
    ["allowed downtime", { input: { maxDowntimeMs: 30 } }],
    ["no python3", { relayProblem: "no python3" }],
  ])("is impossible: %s", (reason, changes) => {
    expect(older(changes)).toMatchObject({ kind: "plain", reason: expect.stringContaining(reason) });
    expect(older({ ...changes, options: { transport: "relay" } }).isImpossible).toBe(true);
  });

  it.each<readonly [string, Changes]>([
    ["failed with a relay", { hasRelayFailed: true }],
    ["too few idle", { idle: idle(0.3) }],
    ["already waits", { idle: idle(16, "db") }],
    ["unknown", { idle: idle(undefined) }],
    ["too short", { input: { memoryInUseBytes: 200 * MiB } }],
    ["not faster", { input: { rateBps: 10e9 } }],
    ["hardly compressed", { input: { history: [moved(4096, 34, 1.02)] } }],
    ["delay the guest's writes", { input: { rateBps: 50e6, disks: { ...disks, boundBps: 50e6 } } }],
  ])("is used only on request: %s", (reason, changes) => {
    expect(older(changes)).toMatchObject({ kind: "plain", reason: expect.stringContaining(reason) });
    expect(older({ ...changes, options: { transport: "relay" } }).kind).toBe("relay");
  });

  it("is chosen by the tested rate of the path and speed of the source, whatever the cards and earlier copies say", () => {
    const pace = paceOf([moved(4096, 8), moved(4096, 8)]);
    const kindAt = (bps: number, compressionBps: number): string =>
      older({ input: { rateBps: 25e9, pace, testedBps: bps }, test: { bps, bottleneck: "path", compressionBps } }).kind;
    expect([kindAt(250e6, 1e9), kindAt(1e9, 1e9), kindAt(2e9, 4e9)]).toEqual(["relay", "plain", "relay"]);
  });

  it("gives QEMU one ordinary connection, and only the downtime that its buffers leave", () => {
    const { plan } = chooseTransfer({ mode: "auto", transport: older() }, "vm", guest);
    expect([plan.transport, plan.connections, plan.maxDowntimeMs]).toEqual([
      "relay",
      undefined,
      300 - relayBufferMs(1e9),
    ]);
  });
});

it("a throttled copy with long rounds ends sooner if QEMU checks the throttle within them", () => {
  const dirtied = [1_000, 8_000].map((overMs) => ({ overMs, bytes: 0.3 * overMs * MiB }));
  const busy = { ...guest, dirtied, autoConverge: { initial: 20, increment: 10 } };
  const checked = predict({ ...busy, checksWithinRounds: true });
  expect([checked.converges, checked.totalMs < predict(busy).totalMs / 2]).toEqual([true, true]);
});

describe("parallel connections", () => {
  const fastLink = { rateBps: 25e9 };

  it("are chosen if one connection cannot fill the link", () => {
    expect(chosen({ input: fastLink })).toMatchObject({ kind: "parallel", connections: 3 });
    expect(chosen({ input: fastLink, onPath: [moved(4096, 8)] })).toMatchObject({ kind: "parallel", connections: 6 });
    expect(chosen({ input: fastLink, idle: idle(1) }).kind).toBe("plain");
  });

  it("are tried on a link of unknown rate, and kept only if they were faster", () => {
    const after = (onPath: readonly FinishedMove[], memoryInUseBytes = 4096 * MiB): string =>
      chosen({ input: { rateBps: undefined, memoryInUseBytes, pace: paceOf(onPath) }, onPath }).kind;
    const single = moved(4096, 16);
    expect(after([])).toBe("plain");
    expect(after([single])).toBe("parallel");
    expect(after([single], 256 * MiB)).not.toBe("parallel");
    expect(after([moved(4096, 9, undefined, 2), single])).toBe("parallel");
    expect(after([moved(4096, 15, undefined, 2), single])).toBe("zstd");
  });

  it("use zero-copy only for pinned memory without TLS", () => {
    const input = { ...fastLink, hasHugePages: true };
    expect(chosen({ input }).kind).toBe("zero-copy");
    expect(chosen({ input, facts: { stream: { ...stream, isEncrypted: true } } }).kind).toBe("parallel");
  });
});

it.each([
  { qemu: 10, memoryMiB: 32, connections: 1 },
  { qemu: 10, memoryMiB: 4096, connections: 1 },
  { qemu: 11, memoryMiB: 32, connections: 3 },
])("a small TCP window gives $connections connections for $memoryMiB MiB from QEMU $qemu", (one) => {
  const { connections } = chosen({
    options: { transport: "plain" },
    facts: { sourceHost: hostWith(11, one.qemu) },
    input: { memoryInUseBytes: one.memoryMiB * MiB, windowBps: 4e8 },
  });
  expect(connections).toBe(one.connections);
});

it.each([
  [10, 1],
  [11, 2],
])("a large encrypted copy from QEMU %i gets %i connections", (qemu, connections) => {
  const vm = { ...facts().vm, memoryMiB: 65_536 };
  const encrypted = { vm, sourceHost: hostWith(11, qemu), stream: { ...stream, isEncrypted: true } };
  expect(chosen({ facts: encrypted, idle: idle(0) })).toMatchObject({ connections });
});

it("one connection does not fill 100 Gbit/s, unless an earlier one did", () => {
  const large = { ...guest, memoryMiB: 262_144, memoryInUseBytes: 262_144 * MiB, rateBps: 100e9 };
  const seconds = (change: Partial<PredictionInput>): number => predict({ ...large, ...change }).totalMs / 1000;
  expect(seconds({})).toBeCloseTo(222, -1);
  expect(seconds({ connections: 8 })).toBeCloseTo(29, -1);
  expect(seconds({ pace: paceOf([moved(262_144, 100)]) })).toBeCloseTo(101, -1);
});

it.each([5, 81, 300])("an empty guest of 64 GiB that took %i s teaches no rate", (seconds) => {
  const taught = (memoryMiB: number): number => paceOf([{ ...moved(144, seconds), memoryMiB }]).unboundMoves;
  expect([taught(65_536), taught(256)]).toEqual([0, 1]);
});

it("the scan of empty memory takes time", () => {
  const { ranges } = predict({ ...guest, memoryMiB: 65_536, memoryInUseBytes: 40 * MiB });
  expect(ranges?.totalMs.high).toBeGreaterThan(81_000);
});

it.each<readonly [string, boolean, Changes]>([
  ["fast cards", true, { input: { rateBps: 25e9 } }],
  ["a slow copy", true, { onPath: [moved(1024, 34), moved(4096, 8)] }],
  ["a fast copy", false, { onPath: [moved(4096, 8), moved(1024, 34)] }],
  ["a low limit", false, { input: { rateBps: 100e6 } }],
  ["a requested transport", false, { options: { transport: "plain" } }],
])("with %s, a test of the path is needed: %s", (_, isNeeded, changes) => {
  expect(needsPathTest(questionOf(changes))).toBe(isNeeded);
});
