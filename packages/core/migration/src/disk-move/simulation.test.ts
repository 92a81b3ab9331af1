/**
 * Disk moves on a modelled host: calls fail, answers are lost, the controller crashes, the host loses its power, and
 * people start, pause and stop the VM. The model follows observations of libvirt 9.0 and QEMU 7.2.
 */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { stepDiskMove } from "./machine.ts";
import { isDiskMoveOver } from "./state.ts";
import type { DiskMoveEffect, DiskMoveEvent, DiskMoveState, DiskObservation } from "./state.ts";

type Image = "old" | "new";

class Host {
  power: "running" | "paused" | "off" = "running";
  live: Image = "old";
  stored: Image = "old";
  /** False until the definition is safe from a loss of power. */
  isFlushed = true;
  copy: "none" | "running" | "ready" = "none";
  /** Number of the last write in each image. Undefined: there is no such image. */
  readonly data: Record<Image, number | undefined> = { old: 0, new: undefined };
  writes = 0;
  /** The VM was started from an image that lacks its last writes. */
  hasLostWrites = false;
  hasRemovedNewest = false;
  hasStartedUnflushed = false;

  pass(): void {
    if (this.power === "running") this.data[this.live] = this.writes += 1;
    if (this.copy === "running") this.copy = "ready";
    if (this.copy === "ready") this.data.new = this.data.old;
  }

  losePower(): void {
    if (!this.isFlushed) this.stored = "old";
    this.isFlushed = true;
    this.stop();
  }

  stop(): void {
    this.power = "off";
    this.copy = "none";
  }

  start(): void {
    if (this.power !== "off") return;
    this.power = "running";
    this.live = this.stored;
    this.hasStartedUnflushed ||= !this.isFlushed;
    this.hasLostWrites ||= this.data[this.live] !== this.writes;
  }

  run(effect: DiskMoveEffect): DiskMoveEvent {
    switch (effect.kind) {
      case "make-volume":
        this.data.new = -1;
        return { kind: "made" };
      case "start-copy":
        if (this.power === "off") return { kind: "call-failed", failure, isCertain: true };
        this.copy = "running";
        return { kind: "copy-started" };
      case "look":
        return { kind: "sighted", sight: this.observe() };
      case "end-copy":
        this.copy = "none";
        return { kind: "tried" };
      case "switch":
        if (effect.pauses && this.power === "running") this.power = "paused";
        if (this.copy === "ready") [this.live, this.stored, this.isFlushed, this.copy] = ["new", "new", false, "none"];
        return { kind: "sighted", sight: this.observe() };
      case "store-live":
        if (this.power !== "off") this.stored = this.live;
        return { kind: "tried" };
      case "store-new":
      case "reopen":
        throw new Error("this host never misses a switch");
      case "resume":
        if (this.power !== "paused") return { kind: "tried" };
        this.power = "running";
        return { kind: "resumed" };
      case "prove":
        this.isFlushed = true;
        return { kind: "proved", sight: this.observe(), note: null };
      case "clean":
        if (effect.removes) {
          const isUsed = (this.power === "off" ? this.stored : this.live) === "new";
          this.hasRemovedNewest ||= isUsed || (this.data.new ?? 0) > (this.data.old ?? 0);
          this.data.new = undefined;
        }
        return { kind: "cleaned" };
    }
  }

  observe(): DiskObservation {
    const { power, live, stored, copy } = this;
    return { kind: "present", power, live: power === "off" ? "none" : live, stored, copy };
  }
}

const failure = { code: "host.failed", message: "refused" };
const troubles = ["none", "lost-answer", "crash", "power", "stop", "start", "cancel", "silent", "pause"] as const;
type Trouble = (typeof troubles)[number];

function run(pauses: boolean, course: readonly Trouble[]): { readonly state: DiskMoveState; readonly host: Host } {
  const host = new Host();
  let { state, effects } = stepDiskMove({ phase: "queued" }, { kind: "start", volume: "new", pauses });
  for (let turn = 0; turn < 200 && !isDiskMoveOver(state); turn += 1) {
    const [effect] = effects;
    const trouble = course[turn] ?? (host.power === "off" ? "start" : "none");
    host.pass();
    if (trouble === "power") host.losePower();
    if (trouble === "stop") host.stop();
    if (trouble === "start") host.start();
    if (trouble === "pause" && host.power === "running") host.power = "paused";
    let event: DiskMoveEvent = effect === undefined ? { kind: "restarted" } : host.run(effect);
    if (trouble === "lost-answer") event = { kind: "call-failed", failure, isCertain: false };
    if (trouble === "crash") event = { kind: "restarted" };
    if (trouble === "silent") event = { kind: "sighted", sight: { kind: "silent", why: "no answer" } };
    // The controller flushes the definition as soon as it sees the switch. A crash may come first.
    if (event.kind === "sighted" && event.sight.kind === "present" && event.sight.stored === "new")
      host.isFlushed = true;
    const taken = stepDiskMove(state, event);
    const isCancelled = trouble === "cancel" && !isDiskMoveOver(taken.state);
    state = isCancelled ? stepDiskMove(taken.state, { kind: "cancel-requested" }).state : taken.state;
    ({ effects } = taken);
  }
  return { state, host };
}

const course = fc.array(fc.constantFrom(...troubles), { maxLength: 14 });

it("a disk move without trouble moves the disk", () => {
  const { state, host } = run(true, []);
  expect(state.phase).toBe("completed");
  expect([host.live, host.stored, host.power]).toEqual(["new", "new", "running"]);
});

it("no write is lost if the VM is restarted during the pause, and its host then loses power", () => {
  const { state, host } = run(true, ["none", "none", "none", "none", "stop", "start", "power"]);
  expect([state.phase, host.hasLostWrites]).toEqual(["completed", false]);
});

it("a disk move always ends, and reports if the VM may have lost writes", async () => {
  let losses = 0;
  await fc.assert(
    fc.property(fc.boolean(), course, (pauses, troubles) => {
      const { state, host } = run(pauses, troubles);
      const image = host.power === "off" ? host.stored : host.live;
      const text = new Map<string, Image>([
        ["completed", "new"],
        ["cancelled", "old"],
      ]).get(state.phase);
      expect([isDiskMoveOver(state), host.hasRemovedNewest, text ?? image]).toEqual([true, false, image]);
      losses += Number(host.hasLostWrites);
      const isReported = state.phase === "failed" && state.failure.message.includes("may have newer data");
      // The pause prevents all losses, unless a person starts the VM before the controller has seen the switch.
      const isUnavoidable = !pauses || host.hasStartedUnflushed;
      expect(host.hasLostWrites && !(isUnavoidable && isReported && host.data.new !== undefined)).toBe(false);
    }),
    {
      numRuns: 10_000,
      examples: [[true, ["none", "none", "none", "lost-answer", "stop", "lost-answer", "start", "crash", "power"]]],
    },
  );
  expect(losses).toBeGreaterThan(0);
});
