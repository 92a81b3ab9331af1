import type { MouseEvent, ReactNode } from "react";
import { useNavigate } from "react-router";
import { hasScreen } from "../app/screens.ts";

/**
 * Link to a screen, or plain text if this version does not have the screen. The link is a plain `a` element that the
 * frame handles. React Router's `Link` would be rendered again in every table row whenever the address changes, for
 * example while the user types into a filter.
 */
export function ScreenLink({ to, children }: { readonly to: string; readonly children: ReactNode }) {
  return hasScreen(to) ? (
    <a data-screen="" href={to}>
      {children}
    </a>
  ) : (
    <span>{children}</span>
  );
}

/** Handles clicks on all `ScreenLink` elements inside an element. */
export function useFollowLinks(): (event: MouseEvent) => void {
  const navigate = useNavigate();
  return (event) => {
    // The browser itself handles clicks that open a new tab or window, or download the target.
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    const link = event.target instanceof Element ? event.target.closest("a[data-screen]") : null;
    const address = link?.getAttribute("href");
    if (!isPlain || event.defaultPrevented || address === null || address === undefined) return;
    event.preventDefault();
    void navigate(address);
  };
}
