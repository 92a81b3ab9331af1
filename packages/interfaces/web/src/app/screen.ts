/**
 * Describes one screen. Each folder in screens/ exports a `ScreenEntry` from its screen.ts. These files are part of the
 * first download, so they import only this type; page.tsx in the same folder is loaded on first use.
 */
import type { ComponentType } from "react";

export interface ScreenEntry {
  readonly path: string;
  readonly title: string;
  /** Help page in docs/, without `.md`. */
  readonly help: string;
  /** Position in the navigation, lowest first. Screens without it are reached only by links. */
  readonly nav?: {
    readonly order: number;
    /** Entry of the navigation. Screens with the same one are its tabs. Absent: only the search lists the screen. */
    readonly section?: string;
  };
  /** Address of the page above this one, if the own address does not begin with it. Breadcrumbs show it. */
  readonly within?: string;
  /** Navigation and search omit the screen if all hosts belong to managers, which do this work themselves. */
  readonly needsLibvirt?: true;
  readonly shortcut?: string;
  readonly alsoCalled?: readonly string[];
  readonly commands?: readonly {
    readonly label: string;
    readonly address: string;
    readonly keys?: string;
    readonly alsoCalled?: readonly string[];
  }[];
}

export interface Screen extends ScreenEntry {
  readonly load: () => Promise<{ readonly Page: ComponentType }>;
}
