import type { AnswerOf } from "@trunkline/api";

type Move = Pick<AnswerOf<"moves.show">, "createdAt"> & {
  readonly state: { readonly phase: string };
  readonly request: { readonly asked: { readonly priority: number } };
};

export const byQueueOrder = (one: Move, other: Move): number =>
  Number(one.state.phase === "queued") - Number(other.state.phase === "queued") ||
  other.request.asked.priority - one.request.asked.priority ||
  Date.parse(one.createdAt) - Date.parse(other.createdAt);
