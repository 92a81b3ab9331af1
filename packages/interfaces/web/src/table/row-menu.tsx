import { useEffect, useRef, useState } from "react";
import type { KeyboardEvent } from "react";
import { useNavigate } from "react-router";
import { mayAct } from "@trunkline/model";
import type { Role } from "@trunkline/model";
import { useCaller } from "../session/session.ts";

export type RowAction = {
  readonly label: string;
  readonly isNewGroup?: boolean;
  /** Why the action is not possible. Disables the entry, and is its tooltip. */
  readonly why?: string | undefined;
} & (
  | { readonly address: string }
  | {
      readonly act: () => void;
      /** Required role. Without the role the entry is disabled. */
      readonly needs: Role;
    }
);

export interface RowMenuProps {
  readonly name: string;
  readonly actions: () => readonly RowAction[];
  readonly label?: string;
}

/** Position of a menu in the window. Inside a scrolling table the menu would be cut off. */
type Position = { readonly insetBlockStart: number } & (
  | { readonly insetInlineEnd: number }
  | { readonly insetInlineStart: number }
);

/** A right click on the row opens the menu as well. With Shift, it opens the menu of the browser. */
export function RowMenu({ name, actions, label }: RowMenuProps) {
  const [position, setPosition] = useState<Position>();
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const row = button.current?.closest("tr");
    const open = (event: MouseEvent): void => {
      if (event.shiftKey) return;
      event.preventDefault();
      setPosition({ insetBlockStart: event.clientY, insetInlineStart: event.clientX });
    };
    row?.addEventListener("contextmenu", open);
    return () => row?.removeEventListener("contextmenu", open);
  }, []);
  const close = (isDone: boolean): void => {
    setPosition(undefined);
    // If the user has moved the focus elsewhere, it stays there.
    if (isDone) button.current?.focus();
  };
  return (
    <>
      <button
        type="button"
        ref={button}
        className={label === undefined ? "tl-row-menu__button" : "pf-v6-c-button pf-m-secondary pf-m-small"}
        aria-label={label === undefined ? `Actions for ${name}` : undefined}
        aria-haspopup="menu"
        aria-expanded={position !== undefined}
        onClick={({ currentTarget }) => {
          const { bottom, right } = currentTarget.getBoundingClientRect();
          setPosition(
            position === undefined ? { insetBlockStart: bottom, insetInlineEnd: window.innerWidth - right } : undefined,
          );
        }}
      >
        {label === undefined ? <span aria-hidden="true">⋮</span> : <span>{label} ▾</span>}
      </button>
      {position !== undefined && <Menu name={name} actions={actions()} position={position} close={close} />}
    </>
  );
}

interface MenuProps {
  readonly name: string;
  readonly actions: readonly RowAction[];
  readonly position: Position;
  readonly close: (isDone: boolean) => void;
}

/** Follows the menu button pattern of the ARIA Authoring Practices. */
function Menu({ name, actions, position, close }: MenuProps) {
  const list = useRef<HTMLDivElement>(null);
  const navigate = useNavigate();
  const { role } = useCaller();
  useEffect(() => {
    const menu = list.current;
    if (menu === null) return;
    // Keeps the menus of the last rows inside the window.
    const { bottom, height } = menu.getBoundingClientRect();
    if (bottom > window.innerHeight) menu.style.insetBlockStart = `${Math.max(0, window.innerHeight - height)}px`;
    menu.querySelector("button")?.focus();
  }, []);
  const onKeyDown = (event: KeyboardEvent): void => {
    const items = [...(list.current?.querySelectorAll("button") ?? [])];
    const at = items.findIndex((item) => item === document.activeElement);
    const step = { ArrowDown: 1, ArrowUp: items.length - 1 }[event.key];
    if (step !== undefined) items[(at + step) % items.length]?.focus();
    else if (event.key === "Escape" || event.key === "Tab") close(true);
    else return;
    event.preventDefault();
  };
  return (
    <div
      ref={list}
      role="menu"
      aria-label={`Actions for ${name}`}
      className="tl-row-menu"
      style={position}
      onKeyDown={onKeyDown}
      onBlur={({ currentTarget, relatedTarget }) => {
        if (!currentTarget.contains(relatedTarget)) close(false);
      }}
    >
      {actions.map((action) => {
        const why = "needs" in action && !mayAct(role, action.needs) ? `Requires the ${action.needs} role` : action.why;
        const isAllowed = why === undefined;
        return (
          <button
            key={action.label}
            type="button"
            role="menuitem"
            tabIndex={-1}
            data-first={action.isNewGroup === true}
            aria-disabled={!isAllowed}
            title={why}
            onClick={() => {
              if (!isAllowed) return;
              close(true);
              if ("address" in action) void navigate(action.address);
              else action.act();
            }}
          >
            {action.label}
          </button>
        );
      })}
    </div>
  );
}
