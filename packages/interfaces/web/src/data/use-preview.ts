/** Reads previews of actions. A preview changes nothing, so it is cached like other answers. */
import { useIsFetching, useQuery, useQueryClient } from "@tanstack/react-query";
import type { AnswerOf, InputOf } from "@trunkline/api";
import type { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";
import { useService } from "./service.ts";
import type { ActId, Answer, AnswerOptions } from "./use-answer.ts";

type DryRunId =
  | "moves.create"
  | "disk-moves.create"
  | "batches.create"
  | "rules.add"
  | "updates.create"
  | "maintenance.enter";

/** Types of answers to real actions. A dry run never returns them, so they are removed from the type of a preview. */
interface Actions {
  readonly "moves.create": { readonly request: unknown };
  readonly "disk-moves.create": { readonly request: unknown };
  readonly "batches.create": { readonly requestedBy: unknown };
  readonly "maintenance.enter": { readonly evacuations: unknown };
  readonly "rules.add": { readonly rule: unknown };
  readonly "updates.create": { readonly requestedBy: unknown };
}

export type PreviewOf<Id extends DryRunId> = Exclude<AnswerOf<Id>, Actions[Id]>;

type BodyOf<Id extends DryRunId> = InputOf<Id> extends { readonly body: infer Body } ? Omit<Body, "dryRun"> : never;

export function usePreview<Id extends DryRunId>(
  id: Id,
  body: BodyOf<Id>,
  options: AnswerOptions = {},
): Answer<PreviewOf<Id>> {
  const input = { body: { ...body, dryRun: true } } as unknown as InputOf<Id>;
  return useActionPreview(id, input, options) as Answer<PreviewOf<Id>>;
}

interface PreviewOptions extends AnswerOptions {
  /** A preview with a revision is discarded when the revision changes, or when no page shows it. */
  readonly revision?: string;
}

/**
 * Previews an operation that has a separate preview action. Previews query hosts, so they are refreshed at their own
 * interval and not after events.
 */
export function useActionPreview<Id extends ActId>(
  id: Id,
  input: InputOf<Id>,
  { everyMs = limits.previewRefreshMs, enabled = true, revision }: PreviewOptions = {},
): Answer<AnswerOf<Id>> {
  const client = useService();
  return useQuery<AnswerOf<Id>, TrunklineError>({
    queryKey: ["preview", id, input, revision],
    ...(revision === undefined ? {} : { gcTime: 0 }),
    queryFn: async ({ signal }) => await client.call(id, input, { signal }),
    staleTime: everyMs,
    refetchInterval: everyMs,
    enabled,
  });
}

/** Repeats the previews of an operation at once, for example after the user has repaired a switch port. */
export function usePreviewRefresh(id: ActId): { readonly isRunning: boolean; readonly refresh: () => void } {
  const queries = useQueryClient();
  const filter = { queryKey: ["preview", id] };
  return { isRunning: useIsFetching(filter) > 0, refresh: () => void queries.invalidateQueries(filter) };
}
