import { systemClock } from "@trunkline/adapters";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Stories, StoryStatus } from "@trunkline/server";
import type { DemoClock } from "./demo-clock.ts";
import type { Stage } from "./stage.ts";
import { stories, storyNamed } from "./stories.ts";
import type { Story } from "./stories.ts";

interface Performance {
  state: StoryStatus["state"];
  lines: string[];
  charts?: StoryStatus["charts"];
}

const limits = {
  /** Time to read a caption. */
  characterMs: 40,
  shortestMs: 2_500,
  longestMs: 5_000,
} as const;

/** How many times as fast the simulated time runs while a story waits. */
const speeds = { migrating: 3, idle: 8, tidying: 20 } as const;

/** Plays one story at a time for the web pages, and keeps what the latest one has said. */
export class StoryPlayer implements Stories {
  readonly #stage: Stage;
  readonly #latest = new Map<string, Performance>();
  #readAtMs = 0;

  constructor(stage: Stage, clock: DemoClock) {
    this.#stage = stage;
    clock.speed = () => this.#speed();
  }

  list(): readonly StoryStatus[] {
    const speed = this.#speed();
    const activity = `Simulated time runs ${speed} times as fast, waiting for ${this.#stage.awaited}.`;
    return stories.map(({ name, title, page }) => ({
      name,
      title,
      page,
      state: "ready",
      lines: [],
      ...this.#latest.get(name),
      ...(this.#latest.has(name) && speed > 1 && { activity }),
    }));
  }

  start(name: string): void {
    const story = storyNamed(name);
    const playing = this.list().find(({ state }) => state === "playing");
    if (playing !== undefined) throw new TrunklineError("story.playing", `"${playing.title}" is still playing`);
    void this.#play(story);
  }

  #speed(): number {
    const { awaited, isTidying, migrations } = this.#stage;
    if (awaited === undefined) return 1;
    if (isTidying) return speeds.tidying;
    return migrations > 0 ? speeds.migrating : speeds.idle;
  }

  async #play(story: Story): Promise<void> {
    const performance: Performance = { state: "playing", lines: ["The VMs return to their first hosts."] };
    this.#latest.clear();
    this.#latest.set(story.name, performance);
    try {
      await this.#stage.tidyUp();
      const lines: string[] = [];
      this.#readAtMs = 0;
      await story.play(this.#stage, async (line, charts) => {
        await systemClock.sleep(Math.max(0, this.#readAtMs - systemClock.nowMs()), this.#stage.signal);
        lines.push(line);
        Object.assign(performance, { lines, charts });
        const readingMs = Math.min(limits.longestMs, Math.max(limits.shortestMs, limits.characterMs * line.length));
        this.#readAtMs = systemClock.nowMs() + readingMs;
      });
      performance.state = "done";
    } catch (error) {
      performance.lines.push(`The story has stopped: ${messageOf(error)}. A restart of the demo undoes all changes.`);
      performance.state = "failed";
    }
  }
}
