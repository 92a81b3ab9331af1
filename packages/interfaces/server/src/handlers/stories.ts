import { TrunklineError } from "@trunkline/model";
import type { HandlerContext, HandlersOf } from "../call.ts";

export function storyHandlers({ stories }: HandlerContext): HandlersOf<"stories"> {
  return {
    "stories.list": async () => ({ status: 200, body: { items: stories?.list() ?? [] } }),
    "stories.play": async ({ params: { name }, note }) => {
      note({ subject: name });
      if (stories === undefined) throw new TrunklineError("story.unknown", "only trunkline demo has stories");
      stories.start(name);
      return { status: 200, body: { items: stories.list() } };
    },
  };
}
