/** True on phones. The style sheets use the same width. */
import { useSyncExternalStore } from "react";

const narrow = window.matchMedia("(width < 40rem)");

function subscribe(notify: () => void): () => void {
  narrow.addEventListener("change", notify);
  return () => narrow.removeEventListener("change", notify);
}

export const useIsNarrow = (): boolean => useSyncExternalStore(subscribe, () => narrow.matches);
