/**
 * Command palette that finds objects, screens and commands. It follows the combobox pattern of the ARIA Authoring
 * Practices. The native dialog element keeps the focus inside and restores it afterwards.
 */
import "./commands.css";
import { useEffect, useEffectEvent, useId, useRef, useState } from "react";
import type { KeyboardEvent } from "react";
import { useNavigate } from "react-router";
import { plural } from "../show/units.ts";
import { Keys } from "./keys.tsx";
import { paletteEntriesOf, parseSearch } from "./palette-entries.ts";
import type { PaletteEntry } from "./palette-entries.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { paletteKeys, searchKey, useAvailableCommands } from "./commands.tsx";

export function Palette({ onClose }: { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [typed, setTyped] = useState("");
  const [chosen, setChosen] = useState(0);
  const id = useId();
  /** Enter was pressed before the search results arrived. The selected result opens when they arrive. */
  const [isAwaited, setAwaited] = useState(false);
  const { entries, isSettled, keysOf, go: run } = usePaletteEntries(typed);
  const at = Math.min(chosen, entries.length - 1);
  useEffect(() => dialog.current?.showModal(), []);
  useEffect(() => {
    // In newer browsers scrollIntoView returns a promise, which an effect must not return.
    document.getElementById(`${id}${at}`)?.scrollIntoView({ block: "nearest" });
  }, [id, at]);
  /** Calls `onClose` directly because the browser's close event comes later, when the palette may be open again. */
  const end = (): void => {
    dialog.current?.close();
    onClose();
  };
  const go = (entry: PaletteEntry | undefined): void => {
    if (entry === undefined) return;
    // Closing the palette restores the focus. Some commands apply to the focused table row.
    end();
    run(entry);
  };
  const goWhenThere = useEffectEvent(() => go(entries[at]));
  useEffect(() => {
    if (isAwaited && isSettled) goWhenThere();
  }, [isAwaited, isSettled]);
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: entries.length - 1 }[event.key];
    if (step !== undefined && entries.length > 0) setChosen((at + step) % entries.length);
    else if (event.key === "Enter") setAwaited(true);
    else if (event.key === "k" && (event.ctrlKey || event.metaKey)) end();
    else return;
    event.preventDefault();
  };
  return (
    <dialog
      ref={dialog}
      className="tl-palette"
      aria-label="Command palette"
      onClose={onClose}
      onCancel={(event) => {
        event.preventDefault();
        end();
      }}
      onClick={({ target }) => target === dialog.current && end()}
    >
      <input
        role="combobox"
        aria-label="Search or run a command"
        aria-autocomplete="list"
        aria-expanded={entries.length > 0}
        aria-controls={`${id}list`}
        aria-activedescendant={entries.length > 0 ? `${id}${at}` : undefined}
        placeholder="Name, address, VLAN or command"
        autoComplete="off"
        spellCheck={false}
        value={typed}
        onChange={({ target }) => {
          setTyped(target.value);
          setChosen(0);
          setAwaited(false);
        }}
        onKeyDown={onKeyDown}
      />
      <ul role="listbox" id={`${id}list`} aria-label="Results" aria-busy={!isSettled} hidden={entries.length === 0}>
        {entries.map((entry, index) => (
          <li
            // The key includes the title, because several ports of a host differ only in their title.
            key={`${entry.to} ${entry.what} ${entry.title}`}
            role="option"
            id={`${id}${index}`}
            aria-selected={index === at}
            onClick={() => go(entry)}
          >
            <span>{entry.title}</span>
            <span className="tl-subtle">
              {entry.what}
              <KeysOf keys={keysOf(entry)} />
            </span>
          </li>
        ))}
      </ul>
      <p role="status" className={entries.length === 0 ? "tl-subtle" : "tl-spoken"}>
        {entries.length > 0 ? plural(entries.length, "result") : isSettled ? "No results" : "Searching …"}
      </p>
    </dialog>
  );
}

const KeysOf = ({ keys }: { readonly keys: string | undefined }) => keys !== undefined && <Keys keys={keys} />;

interface PaletteEntries {
  readonly entries: readonly PaletteEntry[];
  /** True if the results belong to the current text, not to an earlier one. */
  readonly isSettled: boolean;
  readonly keysOf: (entry: PaletteEntry) => string | undefined;
  readonly go: (entry: PaletteEntry) => void;
}

function usePaletteEntries(typed: string): PaletteEntries {
  const availableCommands = useAvailableCommands();
  const [commands] = useState(() =>
    availableCommands().filter(({ keys }) => keys !== paletteKeys && keys !== searchKey),
  );
  const navigate = useNavigate();
  const { text } = parseSearch(typed);
  const isOn = text !== "";
  const query = { text, limit: limits.paletteEntries };
  const found = useAnswer("search.find", { query }, { everyMs: limits.slowRefreshMs, enabled: isOn });
  return {
    entries: paletteEntriesOf(typed, commands, isOn ? (found.data?.items ?? []) : []),
    isSettled: !isOn || found.isError || (found.isSuccess && !found.isPlaceholderData),
    keysOf: ({ to }) => (typeof to === "number" ? commands[to]?.keys : undefined),
    go: ({ to }) => {
      if (typeof to === "number") commands[to]?.run();
      else void navigate(to);
    },
  };
}
