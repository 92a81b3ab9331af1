/**
 * Text field whose value is part of the address. The text applies immediately. The address follows when the user stops
 * typing, because changing the address is slow and browsers limit the rate (WebKit: 100 changes in 30 seconds).
 */
import { useEffect, useEffectEvent, useState } from "react";
import { limits } from "../limits.ts";
import type { Address } from "./use-address.ts";

export interface Typed {
  readonly text: string;
  readonly type: (text: string) => void;
  /** True if the page address contains the typed text. Until then, its paging cursor belongs to the previous text. */
  readonly isSettled: boolean;
}

export function useTyped(address: Address, name: string): Typed {
  const current = address.get(name) ?? "";
  const [typed, setTyped] = useState<string>();
  const write = useEffectEvent((text: string) => {
    address.set({ [name]: text });
  });
  // The typed text has precedence until the address contains it.
  if (typed === current) setTyped(undefined);
  useEffect(() => {
    if (typed === undefined) return undefined;
    const timer = window.setTimeout(() => write(typed), limits.typingPauseMs);
    return () => window.clearTimeout(timer);
  }, [typed]);
  return { text: typed ?? current, type: setTyped, isSettled: typed === undefined };
}
