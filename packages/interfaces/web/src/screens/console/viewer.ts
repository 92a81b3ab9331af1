import type { Channel } from "./channel.ts";

export interface Viewer {
  readonly close: () => void;
  readonly focus: () => void;
  readonly pressCtrlAltDel?: () => void;
}

export interface ViewerCallbacks {
  /** Asks the user for the VNC password. undefined: the user cancelled. */
  readonly askPassword: () => Promise<string | undefined>;
  readonly onFailure: (why: string) => void;
}

export type Show = (container: HTMLElement, channel: Channel, callbacks: ViewerCallbacks) => Viewer;
