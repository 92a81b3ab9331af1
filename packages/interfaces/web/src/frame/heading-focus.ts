/**
 * Moves the focus to the heading of a page that the user opens, so that the keyboard and screen readers continue there
 * and not at the link that was used.
 */
import { useEffect, useRef } from "react";
import type { RefObject } from "react";
import { useLocation } from "react-router";

export function useHeadingFocus(screen: RefObject<HTMLElement | null>): void {
  const { pathname } = useLocation();
  const shown = useRef(pathname);
  useEffect(() => {
    const { current } = screen;
    if (shown.current === pathname || current === null) return undefined;
    shown.current = pathname;
    const focus = (): void => {
      const heading = current.querySelector("h1");
      if (heading === null || heading === document.activeElement || isTakenIn(current)) return;
      heading.tabIndex = -1;
      heading.focus();
    };
    focus();
    // The heading can be replaced when the data of the page arrives.
    const observer = new MutationObserver(focus);
    observer.observe(current, { childList: true, subtree: true });
    const end = (): void => observer.disconnect();
    const isCapturing = { capture: true, once: true };
    document.addEventListener("keydown", end, isCapturing);
    document.addEventListener("pointerdown", end, isCapturing);
    return () => {
      end();
      document.removeEventListener("keydown", end, isCapturing);
      document.removeEventListener("pointerdown", end, isCapturing);
    };
  }, [pathname, screen]);
}

/** True if the page has moved the focus itself, for example to a dialog or a console. */
function isTakenIn(screen: HTMLElement): boolean {
  const { activeElement } = document;
  if (activeElement === null || activeElement === document.body) return false;
  if (activeElement.closest("dialog, [role=dialog]") !== null) return true;
  return screen.contains(activeElement) && !activeElement.matches("a, h1");
}
