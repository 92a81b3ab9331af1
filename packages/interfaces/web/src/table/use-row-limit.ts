/**
 * Shows a new list in two steps: the rows that fit into the window, and the others when the user stops typing. A hundred
 * rows take too long for each key in a filter. A refresh of the same list keeps all rows.
 */
import { startTransition, useEffect, useState } from "react";
import type { RefObject } from "react";
import type { Answer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";

/** Minimum height of a table row. */
const rowPx = 30;

/**
 * @param above the element below which the list begins.
 * @returns undefined for all rows.
 */
export function useRowLimit(
  query: object,
  { data, isPlaceholderData }: Answer<unknown>,
  above: RefObject<Element | null>,
): number | undefined {
  const key = JSON.stringify(query);
  const isCurrent = data !== undefined && !isPlaceholderData;
  const [list, setList] = useState({ key, isComplete: false });
  const [fitting, setFitting] = useState(() => Math.ceil(window.innerHeight / rowPx));
  if (isCurrent && list.key !== key) setList({ key, isComplete: false });
  useEffect(() => {
    if (!isCurrent) return undefined;
    const complete = (): void => {
      const topPx = Math.min(window.innerHeight / 2, Math.max(0, above.current?.getBoundingClientRect().bottom ?? 0));
      startTransition(() => {
        setFitting(Math.ceil((window.innerHeight - topPx) / rowPx));
        setList({ key, isComplete: true });
      });
    };
    const timer = window.setTimeout(complete, limits.typingPauseMs);
    return () => window.clearTimeout(timer);
  }, [key, isCurrent, above]);
  return list.isComplete ? undefined : fitting;
}
