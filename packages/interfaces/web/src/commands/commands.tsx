/**
 * Registry of the available commands. Components add their commands while they are shown. The keyboard, the command
 * palette and the list of shortcuts use the registry.
 *
 * Shortcuts without Ctrl or Cmd are ignored while the user types into a field.
 */
import { createContext, useContext, useEffect, useRef, useState } from "react";
import type { ReactNode } from "react";
import { limits } from "../limits.ts";
import { chordsOf } from "./chords.ts";
import { Sheet } from "./sheet.tsx";
import type { Command } from "./sheet.tsx";

const RegisterContext = createContext<Set<Command>>(new Set());

/** Lists the available commands. If several have the same label, the one added last wins. */
const availableCommands = (register: ReadonlySet<Command>): readonly Command[] => [
  ...new Map([...register].map((command) => [command.label, command])).values(),
];

export function useAvailableCommands(): () => readonly Command[] {
  const register = useContext(RegisterContext);
  return () => availableCommands(register);
}

export function useCommand(spec: Command & { readonly isOn?: boolean }): void {
  const { keys, label, alsoCalled, isMinor = false, run, isOn = true } = spec;
  const register = useContext(RegisterContext);
  const latest = useRef({ run, alsoCalled });
  useEffect(() => {
    latest.current = { run, alsoCalled };
  });
  useEffect(() => {
    if (!isOn) return undefined;
    const command: Command = {
      keys,
      label,
      isMinor,
      get alsoCalled() {
        return latest.current.alsoCalled ?? [];
      },
      run: () => latest.current.run(),
    };
    register.add(command);
    return () => void register.delete(command);
  }, [keys, label, isMinor, isOn, register]);
}

const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && (target.isContentEditable || /^(?:INPUT|TEXTAREA|SELECT)$/.test(target.tagName));

const sheetKey = "?";
export const paletteKeys = "Ctrl+K";
export const searchKey = "/";

export function CommandsProvider({ children }: { readonly children: ReactNode }) {
  const [register] = useState(() => new Set<Command>());
  const [sheet, setSheet] = useState<readonly Command[]>();
  useEffect(() => {
    const chords = chordsOf(
      () => new Set([sheetKey, ...[...register].flatMap(({ keys = [] }) => keys)]),
      limits.shortcutMs,
    );
    const keysOf = (event: KeyboardEvent): string | undefined => {
      if (event.altKey || event.defaultPrevented) return undefined;
      if (event.ctrlKey || event.metaKey) return `Ctrl+${event.key.toUpperCase()}`;
      return isTyping(event.target) ? undefined : chords.press(event.key, event.timeStamp);
    };
    const onKey = (event: KeyboardEvent): void => {
      const pressed = keysOf(event);
      // If commands share a shortcut, the one added last wins.
      const command =
        pressed === sheetKey
          ? { run: () => setSheet(availableCommands(register)) }
          : [...register].findLast(({ keys }) => keys !== undefined && keys === pressed);
      if (command === undefined) return;
      event.preventDefault();
      command.run();
    };
    document.addEventListener("keydown", onKey);
    return () => document.removeEventListener("keydown", onKey);
  }, [register]);
  return (
    <RegisterContext value={register}>
      {children}
      <Sheet commands={sheet} onClose={() => setSheet(undefined)} />
    </RegisterContext>
  );
}
