import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { DomainState } from "@trunkline/model";
import { limits } from "../limits.ts";
import { jobs, powers, reasons, domainState } from "./domain-state.fixture.ts";
import type { RunTraces } from "./run-on-target.ts";
import { settle } from "./settle.ts";
import type { SettleContext, SettleVerdict } from "./settle.ts";

const defaults: SettleContext = {
  mayRunOnTarget: true,
  ranOnTarget: false,
  transferIsOurs: false,
  attempt: 0,
  traces: { isPersistent: true },
};
const patient: Partial<SettleContext> = { attempt: limits.reconcileMaxPolls };
const late: Partial<SettleContext> = { attempt: limits.postCopyMaxPolls };
const ours: Partial<SettleContext> = { transferIsOurs: true };
const neverOnTarget: Partial<SettleContext> = { mayRunOnTarget: false };
const ran: Partial<SettleContext> = { ranOnTarget: true };

const withTraces = (traces: Partial<RunTraces>) => ({ traces: { isPersistent: true, ...traces } });

/** The tests of docs/contributors/state-machine.md, row by row: state on the source, state on the target, expected verdict. */
const runs: readonly (readonly [
  row: string,
  source: string,
  target: string,
  verdict: SettleVerdict["kind"],
  context?: Partial<SettleContext>,
])[] = [
  // 1. Pre-copy, peer-to-peer.
  ["1 source QEMU dies", "shutoff/other", "absent", "nowhere"],
  ["1 the same, transient domain", "absent", "absent", "nowhere"],
  ["1 incoming copy not yet removed", "absent", "paused/migration", "wait"],
  ["2 target QEMU dies", "running/booted", "absent", "stayed"],
  ["3 source libvirtd is down", "unreachable", "absent", "wait"],
  ["3 and has been restarted", "running/booted", "absent", "stayed"],
  ["4 target libvirtd is down", "running/booted", "unreachable", "wait"],
  ["4 and never got the request to run the VM", "running/booted", "unreachable", "stayed", neverOnTarget],
  ["4 and has been restarted", "running/booted", "absent", "stayed"],
  ["5 the client dies, the copy continues", "running/booted+migration-out", "paused/migration", "adopt"],
  ["5 the same, incoming job reported", "running/booted+migration-out", "paused/migration+migration-in", "adopt"],
  ["5b the copy completed without the client", "absent", "running/migrated", "moved"],
  ["5b the same, persistent domain", "shutoff/migrated", "running/migrated", "moved"],
  ["6 aborted in mid-copy", "running/booted", "absent", "stayed"],
  ["6 incoming copy not yet removed", "running/booted", "paused/migration", "wait"],
  ["6 incoming copy never removed", "running/booted", "paused/migration", "discard-target", patient],
  ["7 wire cut and back", "absent", "running/migrated", "moved"],
  ["8 wire cut for good", "running/booted", "absent", "stayed"],
  // 2. Switch-over, peer-to-peer.
  ["9 source libvirtd dies", "unreachable", "absent", "wait"],
  ["9 after its restart", "running/unpaused", "absent", "stayed"],
  ["10 target libvirtd dies", "running/unpaused", "unreachable", "wait"],
  ["10 after its restart", "running/unpaused", "absent", "stayed"],
  ["11 source QEMU dies", "absent", "absent", "nowhere"],
  ["12 target QEMU dies", "running/unpaused", "absent", "stayed"],
  ["13 aborted", "running/unpaused", "absent", "stayed"],
  ["14 wire cut", "running/unpaused", "absent", "stayed"],
  ["15 wire cut at the suspension: job hangs", "paused/migration+migration-out", "absent", "wait"],
  ["15 the job is ours, the target has nothing", "paused/migration+migration-out", "absent", "resume-source", ours],
  ["15 both hosts still have the VM", "paused/migration+migration-out", "paused/migration", "wait"],
  ["16 wire cut for 4 s", "absent", "running/migrated", "moved"],
  // 3. After the target resumed, before the source confirmed.
  ["17 source libvirtd dies", "unreachable", "running/migrated", "wait"],
  ["17 after its restart", "paused/migration", "running/migrated", "release-source"],
  ["17 the source is paused, the target is unreachable", "paused/migration", "unreachable", "wait"],
  ["18 target libvirtd dies: two copies, one unreachable", "running/migration-canceled", "unreachable", "wait"],
  ["18 after its restart: split brain", "running/migration-canceled", "running/migrated", "release-source"],
  ["19 wire cut after the resume", "absent", "running/migrated", "moved"],
  ["20 source libvirtd dies at the suspension", "running/unpaused", "absent", "stayed"],
  ["21 target libvirtd dies at the suspension", "running/unpaused", "absent", "stayed"],
  // 4. Post-copy, peer-to-peer.
  ["22 in progress", "paused/postcopy+migration-out", "running/postcopy", "adopt"],
  ["22 state at the beginning", "paused/migration+migration-out", "running/postcopy", "wait"],
  ["22 the last page has arrived", "paused/postcopy+migration-out", "running/migrated", "wait"],
  ["22 the source has released the VM", "absent", "running/migrated", "moved"],
  ["23 target QEMU dies", "paused/postcopy-failed+migration-out", "absent", "nowhere"],
  ["24 source QEMU dies", "absent", "running/postcopy-failed", "nowhere"],
  ["24 the target has not noticed", "absent", "running/postcopy", "wait"],
  [
    "22 the last page has arrived, and the transfer is ours",
    "paused/postcopy+migration-out",
    "running/migrated",
    "release-source",
    ours,
  ],
  [
    "22 the same, and libvirt does not release the VM",
    "paused/postcopy-failed",
    "running/migrated",
    "release-source",
    patient,
  ],
  ["22 Finish was never sent", "paused/postcopy+migration-out", "paused/migration", "wait"],
  ["25 channel breaks", "paused/postcopy-failed", "running/postcopy-failed", "recover-post-copy"],
  ["26 wire cut", "paused/postcopy-failed+migration-out", "running/postcopy", "wait"],
  [
    "26 and the job does not end by itself",
    "paused/postcopy-failed+migration-out",
    "running/postcopy",
    "recover-post-copy",
    late,
  ],
  ["27 source libvirtd dies", "unreachable", "running/postcopy", "wait"],
  ["27 after its restart", "paused/postcopy", "running/postcopy", "adopt"],
  ["28 target libvirtd dies", "paused/postcopy-failed+migration-out", "unreachable", "wait"],
  ["28 after its restart pages are still sent", "paused/postcopy-failed+migration-out", "running/postcopy", "wait"],
  ["29 the client dies", "paused/postcopy+migration-out", "running/postcopy", "adopt"],
  // 5. Client-driven.
  ["30 the client dies after Prepare or during the copy", "running/booted", "absent", "stayed", neverOnTarget],
  ["30 libvirt has not cancelled yet", "running/booted+migration-out", "paused/migration", "adopt", neverOnTarget],
  ["31 the client dies after Perform, before Finish", "paused/migration", "absent", "resume-source"],
  ["31 the target has not removed its copy yet", "paused/migration", "paused/migration", "wait"],
  ["31 the target is unreachable", "paused/migration", "unreachable", "wait", neverOnTarget],
  ["32 the client dies after Finish, before Confirm", "paused/migration", "running/migrated", "release-source"],
  ["32 and the guest has ended since", "paused/migration", "absent", "nowhere", ran],
  ["33 target libvirtd dies in Finish", "paused/migration+migration-out", "unreachable", "wait", ours],
  ["33 it is back and runs the VM", "paused/migration+migration-out", "running/migrated", "release-source", ours],
  ["33 it is back without the VM", "paused/migration+migration-out", "absent", "resume-source", ours],
  ["34 normal", "absent", "running/migrated", "moved"],
];

/** Cases of the decision table (section 6) that the rows above do not include, and similar ones. */
const decisions: typeof runs = [
  ["(paused/2, a definition): it may have run", "paused/migration", "shutoff/other", "nowhere"],
  ["(paused/2, an old definition)", "paused/migration", "shutoff/other", "resume-source", neverOnTarget],
  ["(paused/2, Finish refused)", "paused/migration", "shutoff/other", "resume-source", { isFinishRefused: true }],
  ["(paused/2, none): transient", "paused/migration", "absent", "nowhere", { traces: { isPersistent: false } }],
  ["(paused/2, none): traces unread", "paused/migration", "absent", "nowhere", { traces: undefined }],
  ["(paused/2, none): undefined there", "paused/migration", "absent", "nowhere", withTraces({ loggedEnd: "shutdown" })],
  ["(paused/2, none): gone on", "paused/migration", "absent", "nowhere", withTraces({ thirdHost: hostName("h3") })],
  ["(paused/2, crashed): it ran on the target", "paused/migration", "crashed/other", "nowhere"],
  ["(paused/2, paused by a person): it ran on the target", "paused/migration", "paused/user", "stuck"],
  ["(paused/2 receiving, none): another migration", "paused/migration+migration-in", "absent", "wait"],
  ["(paused/2, running/11)", "paused/migration", "running/postcopy-failed", "stuck"],
  ["(paused/1, none): the VM stays paused", "paused/user", "absent", "stayed"],
  ["(paused/1, waiting copy): the copy is never destroyed", "paused/user", "paused/migration", "stuck", patient],
  ["(running/6, booted): not from this migration", "running/migration-canceled", "running/booted", "stuck"],
  ["(running/1, running/2): unclear", "running/booted", "running/migrated", "stuck"],
  ["(running/5, running/2): a person resumed it", "running/unpaused", "running/migrated", "stuck"],
  ["(none, paused by a person)", "absent", "paused/user", "moved"],
  ["(none, a second copy that a person has paused)", "shutoff/other", "paused/user", "nowhere", neverOnTarget],
  ["(none, started by a person)", "shutoff/other", "running/booted", "started-on-target", neverOnTarget],
  ["(none, migrated by another client)", "absent", "running/migrated", "moved", neverOnTarget],
  ["(none, another state)", "absent", "other/other", "wait"],
  ["(running, our transfer is still active)", "running/booted+migration-out", "absent", "wait", ours],
  ["(starting, none)", "paused/starting-up", "absent", "wait"],
  ["(another state, none)", "other/other", "absent", "stuck"],
  ["(unreachable, unreachable)", "unreachable", "unreachable", "wait"],
];

/** The host was off, so it has no copy. */
const off: DomainState = { kind: "absent", wasHostOff: true };

describe("the decision table", () => {
  for (const [row, source, target, verdict, context] of [...runs, ...decisions])
    it(`row ${row}: (${source}, ${target}) is ${verdict}`, () => {
      expect(settle(domainState(source), domainState(target), { ...defaults, ...context }).kind).toBe(verdict);
    });

  it("does not resume the source if the target could have run the VM and has been off since", () => {
    const source = domainState("paused/migration");
    expect(settle(source, off, defaults).kind).toBe("nowhere");
    expect(settle(source, off, { ...defaults, mayRunOnTarget: false }).kind).toBe("resume-source");
    expect(settle(domainState("running/booted"), off, defaults).kind).toBe("stayed");
  });

  it("has a case for each of the 34 rows", () => {
    const rows = new Set(runs.map(([row]) => Number.parseInt(row, 10)));
    expect([...rows].toSorted((a, b) => a - b)).toEqual(Array.from({ length: 34 }, (_, index) => index + 1));
  });

  it("raises the alarm for two running copies and only then", () => {
    const both = settle(domainState("running/migration-canceled"), domainState("running/migrated"), defaults);
    expect(both).toMatchObject({ kind: "release-source", alarm: true });
    const one = settle(domainState("paused/migration"), domainState("running/migrated"), defaults);
    expect(one).toMatchObject({ kind: "release-source", alarm: false });
  });
});

const everyDomainState: readonly DomainState[] = [
  { kind: "absent" },
  off,
  { kind: "unreachable", why: "silent" },
  ...powers.flatMap((power) =>
    reasons.flatMap((reason) => jobs.map((job): DomainState => ({ kind: "present", power, reason, job }))),
  ),
];
const either = [false, true];
const everyContext: readonly SettleContext[] = either.flatMap((mayRunOnTarget) =>
  either.flatMap((ranOnTarget) =>
    either.flatMap((transferIsOurs) =>
      [0, limits.reconcileMaxPolls - 1, limits.reconcileMaxPolls, limits.reconcileAttempts].map(
        (attempt): SettleContext => ({ ...defaults, mayRunOnTarget, ranOnTarget, transferIsOurs, attempt }),
      ),
    ),
  ),
);

type Invariant = (source: DomainState, target: DomainState, context: SettleContext, verdict: SettleVerdict) => boolean;

const isRunning = (state: DomainState): boolean => state.kind === "present" && state.power === "running";
const isSilent = (state: DomainState): boolean => state.kind === "unreachable";
const holdsNothing = (state: DomainState): boolean =>
  state.kind === "absent" || (state.kind === "present" && state.power === "shutoff");

const invariants: Readonly<Record<string, Invariant>> = {
  "every verdict has a reason": (_source, _target, _context, verdict) => verdict.why.length > 10,

  "the source is resumed only if it is paused, the target has no copy, and the VM never ran there": (
    source,
    target,
    context,
    verdict,
  ) =>
    verdict.kind !== "resume-source" ||
    (source.kind === "present" && source.power === "paused" && holdsNothing(target) && !context.ranOnTarget),

  "after Finish, the source is resumed only if the target does not know the VM": (_source, target, context, verdict) =>
    verdict.kind !== "resume-source" || !context.mayRunOnTarget || (target.kind === "absent" && target !== off),

  "the source is released only if the target runs the VM with all of its memory": (
    _source,
    target,
    _context,
    verdict,
  ) =>
    verdict.kind !== "release-source" ||
    (target.kind === "present" && target.power === "running" && !target.reason.startsWith("postcopy")),

  "a copy on the target is destroyed only if it is paused and the source runs": (source, target, _context, verdict) =>
    verdict.kind !== "discard-target" || (isRunning(source) && target.kind === "present" && target.power === "paused"),

  "nothing is changed while a host is silent": (source, target, _context, verdict) =>
    !(isSilent(source) || isSilent(target)) || verdict.kind === "stayed" || verdict.kind === "wait",

  "a silent target is ignored only if it was never told to run the VM": (source, target, context, verdict) =>
    !isSilent(target) || verdict.kind !== "stayed" || (isRunning(source) && !context.mayRunOnTarget),

  "a final verdict leaves at most one running copy": (source, target, _context, verdict) => {
    if (verdict.kind === "stayed") return !isRunning(target);
    if (verdict.kind === "moved" || verdict.kind === "started-on-target") return !isRunning(source);
    if (verdict.kind !== "nowhere") return true;
    return (
      !isRunning(source) && (!isRunning(target) || (target.kind === "present" && target.reason === "postcopy-failed"))
    );
  },

  "a repair leaves at most one running copy, and never destroys the only one": (source, target, _context, verdict) => {
    const [onSource, onTarget] = [isRunning(source), isRunning(target)];
    if (verdict.kind === "release-source") return onTarget;
    if (verdict.kind === "discard-target") return onSource && !onTarget;
    if (verdict.kind === "resume-source") return !onTarget;
    return true;
  },

  "a running copy of the source is not interrupted": (source, _target, _context, verdict) =>
    !(isRunning(source) && source.kind === "present" && source.job === "migration-out") ||
    verdict.kind === "wait" ||
    verdict.kind === "adopt",
};

/** Tries every pair of states in every context, because there are few enough. */
function violationsOf(invariant: Invariant): readonly string[] {
  const found: string[] = [];
  for (const context of everyContext)
    for (const source of everyDomainState)
      for (const target of everyDomainState) {
        const verdict = settle(source, target, context);
        if (!invariant(source, target, context, verdict))
          found.push(JSON.stringify({ source, target, context, verdict: verdict.kind }));
      }
  return found.slice(0, 5);
}

describe("for every pair of answers in every context", () => {
  it.each(Object.entries(invariants))("%s", (_name, invariant) => {
    expect(violationsOf(invariant)).toEqual([]);
  });
});

it("a guest that shut down during the copy does not read like a crash", () => {
  const stopped = { kind: "present", power: "shutoff", reason: "other", job: "none" } as const;
  const early = { mayRunOnTarget: false, ranOnTarget: false, transferIsOurs: true, attempt: 0 };
  expect(settle({ ...stopped, hasShutDown: true }, { kind: "absent" }, early).why).toContain("the guest shut down");
  expect(settle(stopped, { kind: "absent" }, early).why).toContain("the QEMU process is gone");
});
