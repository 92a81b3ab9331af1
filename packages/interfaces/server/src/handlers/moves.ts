import { z } from "zod";
import type { ReadInputOf } from "@trunkline/api";
import { moveId } from "@trunkline/model";
import type { MovePage } from "@trunkline/ports";
import type { BatchSpec, MoveSpec } from "@trunkline/controller";
import { changesOf } from "../changed-values.ts";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { cursorOf, placeOf } from "../cursors.ts";
import { httpLimits } from "../limits.ts";

export function moveHandlers({ plane }: HandlerContext): HandlersOf<"moves"> {
  return {
    "moves.create": async ({ body: { dryRun, ...fields }, caller, signal, note }) => {
      const spec: MoveSpec = fields;
      note({ isDryRun: dryRun });
      if (dryRun) return { status: 200, body: await plane.moves.preview(spec, signal) };
      return { status: 202, body: await plane.moves.request(spec, caller.actor, signal) };
    },
    "moves.list": async ({ query }) => {
      const found = await plane.moves.page(pageOf(query));
      const items = found.slice(0, query.limit);
      const last = items.at(-1);
      const hasMore = found.length > query.limit && last !== undefined;
      return { status: 200, body: { items, nextCursor: hasMore ? cursorOf(["moves", last.request.id]) : null } };
    },
    "moves.accuracy": async ({ query }) => ({ status: 200, body: await plane.moves.accuracy(query) }),
    "moves.show": async ({ params }) => ({ status: 200, body: await plane.moves.find(params.id) }),
    "moves.transitions": async ({ params }) => ({
      status: 200,
      body: { items: await transitionsOf(params.id) },
    }),
    "moves.cancel": async ({ params, caller }) => ({
      status: 200,
      body: await plane.moves.cancel(params.id, caller.actor),
    }),
    "moves.prioritise": async ({ params: { id }, body: { priority }, caller, note }) => {
      const before = await plane.moves.find(id);
      const body = await plane.moves.setPriority(id, priority, caller.actor);
      note({ changes: changesOf({ priority: before.request.asked.priority }, { priority }) });
      return { status: 200, body };
    },
    "moves.bound": async ({ params: { id }, body: { maxRateBps }, caller, note }) => {
      const before = await plane.moves.find(id);
      const body = await plane.moves.limitRate(id, maxRateBps, caller.actor);
      note({ changes: changesOf({ maxRateBps: before.maxRateBps }, { maxRateBps }) });
      return { status: 200, body };
    },
  };

  /** Calls findMove() first, so that an unknown move causes `move.unknown` instead of an empty list. */
  async function transitionsOf(id: ReadInputOf<"moves.transitions", "params">["id"]) {
    await plane.moves.find(id);
    return await plane.moves.transitions(id);
  }
}

export function batchHandlers({ plane }: HandlerContext): HandlersOf<"batches"> {
  return {
    "batches.create": async ({ body: { dryRun, moves, onFailure, ...options }, caller, signal, note }) => {
      const spec: BatchSpec = { moves, onFailure, options };
      note({ isDryRun: dryRun });
      if (dryRun) return { status: 200, body: await plane.batches.preview(spec, signal) };
      return { status: 202, body: await plane.batches.request(spec, caller.actor, signal) };
    },
    "batches.list": async ({ query }) => ({ status: 200, body: { items: await plane.batches.list(query.limit) } }),
    "batches.show": async ({ params }) => ({ status: 200, body: await plane.batches.find(params.id) }),
    "batches.cancel": async ({ params, caller }) => ({
      status: 200,
      body: await plane.batches.cancel(params.id, caller.actor),
    }),
  };
}

export function balanceHandlers({ plane }: HandlerContext): HandlersOf<"balance"> {
  return {
    "balance.show": async ({ query: { measure, ...query }, signal }) => ({
      status: 200,
      body: await plane.balance.plan(
        { ...query, isQuick: measure === "later", checksMs: httpLimits.balanceChecksMs },
        signal,
      ),
    }),
  };
}

const cursorShape = z.tuple([z.literal("moves"), z.string()]);

function pageOf({ limit, cursor, ...filters }: ReadInputOf<"moves.list", "query">): MovePage {
  const after = cursor === undefined ? {} : { after: moveId(placeOf(cursor, cursorShape)[1]) };
  return { ...filters, limit: limit + 1, ...after };
}
