import { callsThatAct } from "./kill-points.ts";
import type { KillPoint } from "./kill-points.ts";

/** Returns a crash for each observed moment of a run: at each record, and before and after each call. */
export function killPointsAt(observed: Readonly<Record<string, number>>): readonly KillPoint[] {
  const upTo = (moment: string): readonly number[] => Array.from({ length: observed[moment] ?? 0 }, (_, at) => at + 1);
  return [
    ...upTo("record").map((number): KillPoint => ({ kind: "record", number })),
    ...(
      [
        ...callsThatAct,
        "forget-snapshot",
        "restore-snapshot",
        "restore-checkpoint",
        "create-volume",
        "copy-image",
        "remove-volume",
      ] as const
    ).flatMap((name) =>
      (["before", "after"] as const).flatMap((when) =>
        upTo(`${when} ${name}`).map((number): KillPoint => ({ kind: "call", name, when, number })),
      ),
    ),
  ];
}
