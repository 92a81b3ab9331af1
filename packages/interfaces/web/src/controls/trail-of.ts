import { matchPath } from "react-router";
import type { ScreenEntry } from "../app/screen.ts";

export interface Crumb {
  readonly path: string;
  readonly title: string;
  readonly address: string;
  /** Value of the last parameter in the address, such as the name of a host. undefined: the address ends without one. */
  readonly value: string | undefined;
}

export interface Place {
  readonly pathname: string;
  readonly search: string;
}

/** Returns the screens above an address and its own screen, outermost first. */
export function trailOf(screens: readonly ScreenEntry[], { pathname, search }: Place): readonly Crumb[] {
  const screen = screens.find(({ path }) => matchPath(path, pathname) !== null);
  if (screen === undefined) return [];
  const own = crumbsAt(screens, pathname);
  if (screen.within === undefined) return own;
  const vms = new URLSearchParams(search).getAll("vm").map(encodeURIComponent);
  return [...crumbsAt(screens, [screen.within, ...(vms.length === 1 ? vms : [])].join("/")), ...own];
}

function crumbsAt(screens: readonly ScreenEntry[], pathname: string): readonly Crumb[] {
  const parts = pathname.split("/").slice(1);
  return parts.flatMap((_, at) => {
    const address = `/${parts.slice(0, at + 1).join("/")}`;
    const screen = screens.find(({ path }) => matchPath(path, address) !== null);
    if (screen === undefined) return [];
    const { path, title } = screen;
    return [{ path, title, address, value: /\/:\w+$/.test(path) ? decoded(parts[at]) : undefined }];
  });
}

/** An address that the user typed may contain invalid escape sequences. */
function decoded(part = ""): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
