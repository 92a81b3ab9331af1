import { z } from "zod";
import { linkCurveSchema } from "@trunkline/model/records";
import { operationsOf } from "../operation.ts";

const storyList = z.object({
  items: z.array(
    z.object({
      name: z.string(),
      title: z.string(),
      state: z.enum(["ready", "playing", "done", "failed"]),
      activity: z.string().optional().describe("What the story waits for, and how fast the simulated time runs."),
      lines: z.array(z.string()).describe("What has happened so far."),
      charts: z
        .array(z.object({ title: z.string(), summary: z.string(), curve: linkCurveSchema }))
        .optional()
        .describe("The comparison with which the story ends."),
      page: z.object({ title: z.string(), path: z.string() }).describe("Web page that shows the subject."),
    }),
  ),
});

export const storyOperations = operationsOf({
  "stories.list": {
    method: "GET",
    path: "/api/v1/stories",
    role: "viewer",
    acts: "no",
    summary: "Lists the stories of `trunkline demo`. Other controllers have none.",
    answers: { 200: storyList },
    errors: [],
  },
  "stories.play": {
    method: "POST",
    path: "/api/v1/stories/:name/play",
    role: "admin",
    acts: "once-by-key",
    summary: "Starts a story of `trunkline demo`, and returns immediately.",
    params: z.strictObject({ name: z.string().regex(/^[a-z]{1,20}$/) }),
    answers: { 200: storyList },
    errors: ["story.unknown", "story.playing"],
  },
});
