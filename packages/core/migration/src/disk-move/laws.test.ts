/** Random events in random states, including states that no disk move reaches: a damaged journal may contain anything. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { stepDiskMove } from "./machine.ts";
import { isDiskMoveOver } from "./state.ts";
import type { DiskMoveEvent, DiskMoveState, DiskMoveStepResult } from "./state.ts";

const text = fc.string({ maxLength: 4 });
const failure = fc.record({ code: text, message: text });
const image = fc.constantFrom("old" as const, "new" as const, "other" as const, "none" as const);
const observation = fc.oneof(
  fc.constant({ kind: "gone" as const }),
  fc.record({ kind: fc.constant("silent" as const), why: text }),
  fc.record({
    kind: fc.constant("present" as const),
    power: fc.constantFrom("running" as const, "paused" as const, "off" as const),
    live: image,
    stored: image,
    copy: fc.constantFrom("none" as const, "running" as const, "ready" as const),
  }),
);

const anyEvent: fc.Arbitrary<DiskMoveEvent> = fc.oneof(
  fc.record({
    kind: fc.constantFrom(
      "cancel-requested" as const,
      "outrun" as const,
      "made" as const,
      "copy-started" as const,
      "tried" as const,
      "resumed" as const,
      "cleaned" as const,
      "restarted" as const,
    ),
  }),
  fc.record({
    kind: fc.constant("start" as const),
    volume: fc.constantFrom("new" as const, "given" as const),
    pauses: fc.boolean(),
  }),
  fc.record({ kind: fc.constant("refused" as const), failure }),
  fc.record({ kind: fc.constant("call-failed" as const), failure, isCertain: fc.boolean() }),
  fc.record({ kind: fc.constant("sighted" as const), sight: observation }),
  fc.record({ kind: fc.constant("proved" as const), sight: observation, note: fc.constant(null) }),
);

const anyState: fc.Arbitrary<DiskMoveState> = fc.oneof(
  { weight: 1, arbitrary: fc.record({ phase: fc.constantFrom("queued" as const, "cancelled" as const) }) },
  { weight: 1, arbitrary: fc.record({ phase: fc.constant("completed" as const), note: fc.constant(null) }) },
  {
    weight: 8,
    arbitrary: fc.record({
      phase: fc.constantFrom(
        "preparing" as const,
        "copying" as const,
        "switching" as const,
        "proving" as const,
        "cleaning" as const,
        "unsettled" as const,
      ),
      volume: fc.constantFrom("maybe" as const, "ours" as const, "given" as const),
      newest: fc.constantFrom("old" as const, "equal" as const, "either" as const, "new" as const),
      pauses: fc.boolean(),
      isPausedByUs: fc.boolean(),
      cancelRequested: fc.boolean(),
      attempt: fc.nat({ max: 12 }),
      failure: fc.option(failure, { nil: null }),
      uses: fc.constantFrom("old" as const, "new" as const, "unknown" as const),
      why: fc.option(text, { nil: null }),
      synchronousWrites: fc.constantFrom(undefined, "due" as const, "used" as const),
    }),
  },
);

type Law = (before: DiskMoveState, event: DiskMoveEvent, taken: DiskMoveStepResult) => boolean;

const isSame = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right);
const effectOf = ({ effects }: DiskMoveStepResult): string | undefined => effects[0]?.kind;
const seen = (event: DiskMoveEvent) =>
  (event.kind === "sighted" || event.kind === "proved") && event.sight.kind === "present" ? event.sight : undefined;

const laws: Readonly<Record<string, Law>> = {
  "returns at most one effect, and none after the end": (_, __, taken) =>
    taken.effects.length <= (isDiskMoveOver(taken.state) ? 0 : 1),
  "ignores events after the end": (state, _, taken) => !isDiskMoveOver(state) || isSame(taken, { state, effects: [] }),
  "can be stored as JSON": (_, __, taken) => isSame(JSON.parse(JSON.stringify(taken)), taken),
  "asks the host after a restart": (state, event, taken) =>
    event.kind !== "restarted" || isDiskMoveOver(state) || state.phase === "queued" || effectOf(taken) === "look",
  "switches only to a complete copy, after the journal names the doubt": (_, event, taken) =>
    effectOf(taken) !== "switch" ||
    (seen(event)?.copy === "ready" && "newest" in taken.state && ["equal", "either"].includes(taken.state.newest)),
  "never switches after a cancellation": (state, _, taken) =>
    effectOf(taken) !== "switch" || !("cancelRequested" in state && state.cancelRequested),
  "removes only images that it created and that no guest has used": (state, _, taken) =>
    !taken.effects.some((effect) => effect.kind === "clean" && effect.removes) ||
    ("volume" in state && state.volume === "ours" && state.newest !== "new" && state.newest !== "either"),
  "copies again only once, and only into an image that no guest has used": (state, event, taken) =>
    effectOf(taken) !== "start-copy" ||
    seen(event) === undefined ||
    ("newest" in state && state.newest === "old" && state.synchronousWrites === "due" && seen(event)?.live === "old"),
  "resumes only a guest that it has paused": (state, _, taken) =>
    effectOf(taken) !== "resume" || ("isPausedByUs" in state && state.isPausedByUs),
  "completes only if the guest or its next start uses the new image": (state, event, taken) =>
    taken.state.phase !== "completed" ||
    state.phase === "completed" ||
    seen(event)?.live === "new" ||
    seen(event)?.stored === "new",
  "never forgets that the guest may have used the new image": (state, _, taken) =>
    !("newest" in state && state.newest === "new" && "newest" in taken.state) || taken.state.newest === "new",
};

describe("for every state and event, a disk move", () => {
  it.each(Object.entries(laws))("%s", async (_, law) => {
    await expect(
      fc.assert(
        fc.property(anyState, anyEvent, (state, event) => law(state, event, stepDiskMove(state, event))),
        { numRuns: 5_000 },
      ),
    ).resolves.toBeUndefined();
  });
});
