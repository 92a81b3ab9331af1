/** Consoles of a simulated VM. They close when the VM's copy ends. */
import type { ConsoleKind } from "@trunkline/model";
import type { VmConsoleLine } from "@trunkline/ports";
import { RfbServer } from "./rfb.ts";
import { GuestTerminal } from "./terminal.ts";

/** @param onGone registers a callback for the end of the VM's copy, and returns a function that removes it. */
export function simulatedConsole(
  name: string,
  kind: ConsoleKind,
  onGone: (end: () => void) => () => void,
): VmConsoleLine {
  const early: Uint8Array[] = [];
  let listener: ((bytes: Uint8Array) => void) | undefined;
  let notifyEnd: ((why: string) => void) | undefined;
  let endReason: string | undefined;
  const send = (bytes: Uint8Array): void => {
    if (listener === undefined) early.push(bytes);
    else listener(bytes);
  };
  const receive = kind === "vnc" ? screenOf(name, send) : serialOf(name, send);
  const end = (why: string): void => {
    if (endReason !== undefined) return;
    endReason = why;
    forget();
    notifyEnd?.(why);
  };
  const forget = onGone(() => end(`${name} is no longer running on this host`));
  return {
    listen: (onBytes, onEnd) => {
      for (const bytes of early.splice(0)) onBytes(bytes);
      listener = onBytes;
      notifyEnd = onEnd;
      if (endReason !== undefined) onEnd(endReason);
    },
    send: async (bytes) => {
      if (endReason === undefined) receive(bytes);
    },
    close: () => end("the console was closed"),
  };
}

function screenOf(name: string, send: (bytes: Uint8Array) => void): (bytes: Uint8Array) => void {
  const server = new RfbServer(name, send);
  return (bytes) => server.receive(bytes);
}

function serialOf(name: string, send: (bytes: Uint8Array) => void): (bytes: Uint8Array) => void {
  const terminal = new GuestTerminal(name);
  const write = (text: string): void => {
    if (text !== "") send(Uint8Array.from(text, (character) => character.codePointAt(0) ?? 63));
  };
  write(terminal.greeting());
  return (bytes) => write(terminal.type(String.fromCodePoint(...bytes)));
}
