import type { Channel } from "./channel.ts";

export interface Viewer {
  readonly close: () => void;
  readonly focus: () => void;
  readonly pressCtrlAltDel?: () => void;
}

export interface ViewerCallbacks {
  /** Asks the user for the VNC password. undefined: the user cancelled. */
  readonly askPassword: () => Promise<string | undefined>;
  /** The viewer has the keyboard, and sends its keys to the guest. */
  readonly onConnected: () => void;
  readonly onFailure: (why: string) => void;
}

export type Show = (container: HTMLElement, channel: Channel, callbacks: ViewerCallbacks) => Viewer;
