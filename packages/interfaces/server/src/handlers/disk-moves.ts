import { z } from "zod";
import { moveId } from "@trunkline/model";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { changesOf } from "../changed-values.ts";
import { cursorOf, placeOf } from "../cursors.ts";

export function diskMoveHandlers({ plane }: HandlerContext): HandlersOf<"disk-moves"> {
  const { diskMoves } = plane;
  return {
    "disk-moves.create": async ({ body: { dryRun, ...spec }, caller, signal, note }) => {
      note({ isDryRun: dryRun });
      if (dryRun) return { status: 200, body: await diskMoves.preview(spec, signal) };
      note({ subject: `${spec.vm} ${spec.disk} ${spec.to}` });
      return { status: 202, body: await diskMoves.request(spec, caller.actor, signal) };
    },
    "disk-moves.list": async ({ query: { limit, cursor, ...filters } }) => {
      const after = cursor === undefined ? {} : { after: moveId(placeOf(cursor, cursorShape)[1]) };
      const found = await diskMoves.page({ ...filters, limit: limit + 1, ...after });
      const items = found.slice(0, limit);
      const last = items.at(-1);
      const hasMore = found.length > limit && last !== undefined;
      return { status: 200, body: { items, nextCursor: hasMore ? cursorOf(["disk-moves", last.request.id]) : null } };
    },
    "disk-moves.show": async ({ params }) => ({ status: 200, body: await diskMoves.find(params.id) }),
    "disk-moves.cancel": async ({ params, caller }) => ({
      status: 200,
      body: await diskMoves.cancel(params.id, caller.actor),
    }),
    "disk-moves.prioritise": async ({ params: { id }, body: { priority }, caller, note }) => {
      const before = await diskMoves.find(id);
      const body = await diskMoves.setPriority(id, priority, caller.actor);
      note({ changes: changesOf({ priority: before.request.asked.priority }, { priority }) });
      return { status: 200, body };
    },
    "disk-moves.bound": async ({ params: { id }, body: { maxRateBps }, caller, note }) => {
      const before = await diskMoves.find(id);
      const body = await diskMoves.limitRate(id, maxRateBps, caller.actor);
      note({ changes: changesOf({ maxRateBps: before.maxRateBps }, { maxRateBps }) });
      return { status: 200, body };
    },
  };
}

const cursorShape = z.tuple([z.literal("disk-moves"), z.string()]);
