import type { AnswerOf } from "@trunkline/api";

export type StoryStatus = AnswerOf<"stories.list">["items"][number];

/** The stories of `trunkline demo`, which provides the implementation because it also controls the simulated hosts. */
export interface Stories {
  list(): readonly StoryStatus[];
  /** Returns immediately. @throws story.unknown, story.playing */
  start(name: string): void;
}
