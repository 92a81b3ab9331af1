/**
 * Shows a new list in two steps: the rows that fit into the window, and the others when the user stops typing. A hundred
 * rows take too long for each key in a filter. A refresh of the same list keeps all rows.
 */
import { startTransition, useEffect, useState } from "react";
import type { Answer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";

/** Minimum height of a table row. */
const rowPx = 30;

/** @returns undefined for all rows. */
export function useRowLimit(query: object, { data, isPlaceholderData }: Answer<unknown>): number | undefined {
  const key = JSON.stringify(query);
  const isCurrent = data !== undefined && !isPlaceholderData;
  const [list, setList] = useState({ key, isComplete: false });
  const [fitting] = useState(() => Math.ceil(window.innerHeight / rowPx));
  if (isCurrent && list.key !== key) setList({ key, isComplete: false });
  useEffect(() => {
    if (!isCurrent) return undefined;
    const complete = (): void => startTransition(() => setList({ key, isComplete: true }));
    const timer = window.setTimeout(complete, limits.typingPauseMs);
    return () => window.clearTimeout(timer);
  }, [key, isCurrent]);
  return list.isComplete ? undefined : fitting;
}
