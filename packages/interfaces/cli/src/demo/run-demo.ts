import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { systemRandom } from "@trunkline/adapters";
import { makeFolder } from "@trunkline/config";
import { commandLine } from "@trunkline/model";
import { note, printJson, printText } from "../output/print.ts";
import { serve } from "../serve/serve.ts";
import type { ServeOptions } from "../serve/serve.ts";
import { DemoClock } from "./demo-clock.ts";
import { Stage, impatient, inVirtualTime, newCluster } from "./stage.ts";
import { storyNamed } from "./stories.ts";
import { StoryPlayer } from "./story-player.ts";
import { liveYesterday } from "./yesterday.ts";

export async function printStories(names: readonly string[], { json }: ServeOptions): Promise<void> {
  const told = names.map((name) => ({ story: storyNamed(name), lines: [] as string[] }));
  const run = { path: ":memory:", signal: new AbortController().signal, adjust: impatient };
  await inVirtualTime(run, async (stage) => {
    for (const { story, lines } of told) {
      await stage.tidyUp();
      await story.play(stage, async (line) => void lines.push(line));
      if (json !== true) printText([story.title, ...lines.map((line) => `  ${line}`), ""]);
    }
  });
  if (json === true) printJson({ stories: told.map(({ story: { name, title }, lines }) => ({ name, title, lines })) });
}

/** Without `--state`, the store is in a temporary folder, so that a demo never meets another controller. */
export async function serveDemo(options: ServeOptions): Promise<void> {
  const state = options.state ?? mkdtempSync(join(tmpdir(), "trunkline-demo-"));
  const clock = new DemoClock();
  const cluster = newCluster(clock);
  // The seeded numbers would repeat the IDs of yesterday's migrations.
  const world = Object.assign(cluster.connect("controller").world, { random: systemRandom });
  try {
    const served = serve({ port: "0", ...options, state, simulated: true }, async () => world, {
      clock,
      adjust: (config) => ({ ...impatient(config), log: { level: "error", pretty: true } }),
      prepare: async (path, stop) => {
        note("Simulating the last 24 hours …");
        makeFolder(dirname(path));
        await liveYesterday(path, stop).catch((error: unknown) => {
          if (!stop.aborted) throw error;
        });
      },
      storiesOf: (service, settings, signal) =>
        new StoryPlayer(new Stage({ service, settings, cluster, clock, signal }), clock),
      printStart: (url, token, stateFolder) => {
        // A browser sends the part after # to no server and no log.
        const link = `${url}/#token=${token}`;
        if (options.json === true) printJson({ url, link, adminToken: token, pid: process.pid, stateFolder });
        else {
          printText("Open this link, and play the stories on the first page:");
          process.stdout.write(`\n    ${link}\n\n`);
          printText(`Commands such as "vm list" use this cluster if you add: ${commandLine`--state ${stateFolder}`}`);
          printText("The hosts and VMs exist only in this process. Ctrl-C ends it.");
        }
      },
    });
    await clock.follow(served);
  } finally {
    if (options.state === undefined) rmSync(state, { recursive: true, force: true });
  }
}
