import { TrunklineError, messageOf } from "@trunkline/model";
import type { Stories, StoryStatus } from "@trunkline/server";
import type { Stage } from "./stage.ts";
import { stories, storyNamed } from "./stories.ts";
import type { Story } from "./stories.ts";

interface Performance {
  state: StoryStatus["state"];
  lines: string[];
}

const readingMs = 4_000;

/** Plays one story at a time for the web pages, and keeps what the latest one has said. */
export class StoryPlayer implements Stories {
  readonly #stage: Stage;
  readonly #latest = new Map<string, Performance>();
  #saidAtMs = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  list(): readonly StoryStatus[] {
    const { clock, awaited } = this.#stage;
    const waitedS = Math.floor((clock.nowMs() - this.#saidAtMs - readingMs) / 1_000);
    return stories.map(({ name, title, page }) => ({
      name,
      title,
      page,
      state: "ready",
      lines: [],
      ...this.#latest.get(name),
      ...(this.#latest.get(name)?.state === "playing" &&
        waitedS > 0 && { activity: `Waiting for ${awaited}: ${waitedS} s` }),
    }));
  }

  start(name: string): void {
    const story = storyNamed(name);
    const playing = this.list().find(({ state }) => state === "playing");
    if (playing !== undefined) throw new TrunklineError("story.playing", `"${playing.title}" is still playing`);
    void this.#play(story);
  }

  async #play(story: Story): Promise<void> {
    const performance: Performance = { state: "playing", lines: ["The VMs return to their first hosts."] };
    const { clock, signal } = this.#stage;
    this.#saidAtMs = clock.nowMs();
    this.#latest.clear();
    this.#latest.set(story.name, performance);
    try {
      await this.#stage.tidyUp();
      performance.lines = [];
      await story.play(this.#stage, async (line) => {
        performance.lines.push(line);
        this.#saidAtMs = clock.nowMs();
        await clock.sleep(readingMs, signal);
      });
      performance.state = "done";
    } catch (error) {
      performance.lines.push(`The story has stopped: ${messageOf(error)}. A restart of the demo undoes all changes.`);
      performance.state = "failed";
    }
  }
}
