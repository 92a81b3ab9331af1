import { describe, expect, it } from "vitest";
import type { HostFacts } from "@trunkline/model";
import { facts, host } from "../checks/facts.fixture.ts";
import type { MoveFacts } from "../checks/facts.ts";
import { chooseTransfer } from "./choose-transfer.ts";
import { chooseTransport } from "./choose-transport.ts";
import type { ChosenTransport, TransportQuestion } from "./choose-transport.ts";
import { paceOf } from "./pace.ts";
import type { FinishedMove } from "./pace.ts";
import { predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";
import { isRateInflated, relayBufferMs } from "./relayed-copy.ts";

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
  policy: "on",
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

const oldQemu = { sourceHost: hostWith(9, 7) };
const noPython = "h2 cannot run the relay: python3 is missing";

describe("encryption", () => {
  it.each<readonly [Changes, string, boolean]>([
    [{}, "relay", true],
    [{ facts: oldQemu }, "relay", true],
    [{ facts: { driver: "peer-to-peer" } }, "relay", true],
    [{ facts: { stream: { ...stream, mayPostCopy: true } } }, "relay", true],
    [{ options: { transport: "plain" } }, "relay", true],
    [{ options: { transport: "zstd" } }, "relay", true],
    [{ policy: "required" }, "relay", true],
    [{ policy: "required", forcesTls: true }, "qemu", false],
    [{ policy: "required", relayProblem: noPython }, "qemu", false],
    [{ policy: "opportunistic", relayProblem: noPython }, "qemu", false],
    [{ policy: "certificates" }, "qemu", false],
    [{ policy: "off" }, "none", true],
    [{ policy: "off", relayProblem: noPython }, "none", false],
    [{ policy: "off", options: { transport: "plain" } }, "none", false],
    [{ policy: "off", options: { transport: "zero-copy" } }, "none", false],
  ])("with %j is done by: %s", (changes, encryption, isRelayed) => {
    const transport = chosen(changes);
    const { plan, check } = chooseTransfer({ mode: "auto", transport }, "vm1", guest);
    expect([transport.encryption, plan.isRelayed ?? false, check.severity]).toEqual([encryption, isRelayed, "pass"]);
  });

  it.each<readonly [Changes, string, string]>([
    [{ relayProblem: noPython }, "stream-encrypted", noPython],
    [{ facts: { targetHost: hostWith(6, 5) } }, "stream-encrypted", "relay needs libvirt 6.8"],
    [{ options: { transport: "zero-copy" } }, "transport", "zero-copy cannot be encrypted"],
  ])("refuses %j, and names --tls off", (changes, rule, cause) => {
    const { check } = chooseTransfer({ mode: "auto", transport: chosen(changes) }, "vm1", guest);
    expect(check).toMatchObject({ rule, severity: "block", message: expect.stringContaining(cause) });
    expect(`${check.message} ${check.fix}`).toContain("--tls off");
  });
});

describe("compression", () => {
  const disks = { capacityBytes: 2e10, allocatedBytes: 1e10, largestBytes: 2e10 };

  it.each<Changes>([
    {},
    { input: { rateBps: undefined } },
    { input: { rateBps: 100e9 } },
    { input: { history: [moved(4096, 34, 1.02)] } },
    { input: { disks } },
    { idle: idle(0) },
    { options: { compress: true } },
  ])("is left to the copy with %j", (changes) => {
    expect(chosen(changes).kind).toBe("relay");
  });

  it.each<readonly [Changes, string]>([
    [{ options: { transport: "plain" } }, "as requested"],
    [{ facts: { driver: "peer-to-peer" } }, "needs the controller"],
    [{ policy: "certificates" }, "what QEMU has encrypted"],
    [{ input: { disks: { ...disks, boundBps: 20e6 } } }, "would delay the guest's writes"],
  ])("is off with %j", (changes, reason) => {
    expect(chosen(changes)).toMatchObject({ kind: "plain", connections: 1, reason: expect.stringContaining(reason) });
  });

  it.each<Changes>([
    { options: { transport: "zstd" }, facts: oldQemu },
    { options: { transport: "relay" }, policy: "certificates" },
    { options: { transport: "relay" }, policy: "off", relayProblem: noPython },
  ])("is refused with %j", (changes) => {
    expect(chosen(changes).refusal?.rule).toBe("transport");
  });

  it("learns only from copies that are large enough", () => {
    const small = moved(20, 1, 1.01);
    expect(chosen({ input: { history: [small] } }).compression).toMatchObject({ ratio: 2, source: "assumed" });
    const { compression } = chosen({ input: { history: [small, moved(4096, 10, 3.5)] } });
    expect(compression).toMatchObject({ ratio: expect.closeTo(3.5), source: "as in its last migration" });
  });

  it("shows the rate of the link if the relay has compressed, but not if QEMU has", () => {
    const slow = moved(1024, 34, 3);
    expect([paceOf([{ ...slow, isRelayed: true }]).rateBps, paceOf([slow]).rateBps]).toEqual([
      expect.closeTo(84e6, -6),
      1e9,
    ]);
  });

  it("by QEMU shortens the prediction only as far as the processors allow, but always saves bytes", () => {
    const plain = predict(guest);
    const [fast, slow] = [100e9, 1e9].map((bps) =>
      predict({ ...guest, compression: { ratio: 4, source: "measured", bps } }),
    );
    expect((fast?.totalMs ?? 0) / plain.totalMs).toBeCloseTo(0.27, 1);
    expect((slow?.totalMs ?? 0) / plain.totalMs).toBeCloseTo(1, 1);
    expect((slow?.bytes ?? 0) / plain.bytes).toBeCloseTo(0.3, 1);
  });

  it("takes the time of the relay's buffers from the downtime, but at most half", () => {
    const limitAt = (rateBps: number): number =>
      chooseTransfer({ mode: "auto", transport: chosen({ input: { rateBps } }) }, "vm1", { ...guest, rateBps }).plan
        .maxDowntimeMs;
    expect([limitAt(1e9), limitAt(1e6)]).toEqual([300 - relayBufferMs(1e9), 150]);
  });

  it("holds the switch-over back until the first round shows that nothing is compressed", () => {
    const sample = { elapsedMs: 1, round: 1, dirtyRateBps: undefined };
    const at = (sentMiB: number, pageMiB: number): boolean =>
      isRateInflated({ ...sample, memorySentBytes: sentMiB * MiB, pageBytes: pageMiB * MiB });
    expect([at(1, 1), at(100, 200), at(100, 101)]).toEqual([true, true, false]);
  });
});

describe("connections", () => {
  const fast = { rateBps: 25e9, memoryInUseBytes: 64 * 1024 * MiB, memoryMiB: 64 * 1024 };

  it.each<readonly [Changes, number, string]>([
    [{}, 1, "one processor keeps up"],
    [{ input: { rateBps: 3e9 } }, 3, "needs several processors"],
    [{ input: fast, facts: oldQemu }, 8, "needs several processors"],
    [{ input: fast, idle: idle(4.5) }, 3, "needs several processors"],
    [{ input: fast, idle: idle(2) }, 1, "h2 has too few idle processors"],
    [{ input: fast, idle: idle(16, "db") }, 1, "db already waits for the processors of h2"],
    [{ input: fast, idle: idle(undefined) }, 1, "the processor load of h2 is unknown"],
    [{ input: { ...fast, memoryInUseBytes: 64 * MiB, memoryMiB: 128 } }, 1, "too short"],
    [{ input: fast, options: { connections: 2 } }, 2, "as requested"],
    [{ input: fast, options: { transport: "plain" } }, 1, "as requested"],
    [{ input: fast, options: { compress: true } }, 1, "XBZRLE"],
    [{ input: fast, facts: { stream: { ...stream, mayPostCopy: true } } }, 1, "post-copy"],
    [{ input: { windowBps: 300e6 } }, 4, "TCP window"],
    [{ input: fast, policy: "certificates" }, 3, "needs several processors"],
    [{ input: fast, policy: "certificates", facts: oldQemu }, 1, "can crash"],
    [{ input: fast, facts: { ...oldQemu, driver: "peer-to-peer" } }, 1, "can crash"],
  ])("with %j are %i", (changes, connections, reason) => {
    expect(chosen(changes)).toMatchObject({ connections, reason: expect.stringContaining(reason) });
  });

  it("avoid the renewal of QEMU's keys, which the relay does not need", () => {
    const large = { vm: { ...facts().vm, memoryMiB: 32 * 1024 } };
    expect([chosen({ facts: large, policy: "certificates" }), chosen({ facts: large })]).toMatchObject([
      { kind: "parallel", connections: 2 },
      { kind: "relay", connections: 1 },
    ]);
  });

  it("name the processors as the limit only if they are", () => {
    const predicted = (count: number, rateBps: number) => {
      const input = { ...guest, ...fast, rateBps };
      return chooseTransfer({ mode: "auto", transport: chosen({ input, idle: idle(count) }) }, "vm1", input).predicted;
    };
    const [few, many, slowLink] = [predicted(1, 25e9), predicted(16, 25e9), predicted(1, 1.5e9)];
    expect([few.limitedBy, many.limitedBy, slowLink.limitedBy]).toEqual(["processors", "bound", "bound"]);
    expect(few.totalMs / many.totalMs).toBeGreaterThan(3);
    expect(slowLink.basis).toContain("compressed to 75 %, as far as the processors allow");
  });
});
