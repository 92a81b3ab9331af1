import { useEffect, useEffectEvent, useState } from "react";
import type { ReactNode } from "react";
import { useSearch } from "../data/use-address.ts";
import { ActButton } from "./act-button.tsx";
import type { ActButtonProps } from "./act-button.tsx";
import { Dialog } from "./dialog.tsx";

export interface ConfirmButtonProps extends Pick<ActButtonProps, "needs" | "onAct" | "isPending"> {
  readonly label: string;
  readonly question: string;
  readonly what: ReactNode;
  /** The address `?ask=NAME` opens the dialog, so that the search can offer the action. */
  readonly name?: string;
}

export function ConfirmButton({ label, question, what, name, needs, onAct, isPending = false }: ConfirmButtonProps) {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  const confirm = (): void => {
    close();
    onAct();
  };
  return (
    <>
      {name !== undefined && <AskedFor name={name} onAsk={() => setOpen(true)} />}
      <ActButton needs={needs} variant="link" isPending={isPending} onAct={() => setOpen(true)}>
        {label}
      </ActButton>
      {isOpen && (
        <Dialog title={question} label={label} needs={needs} variant="danger" onAct={confirm} close={close}>
          {what}
        </Dialog>
      )}
    </>
  );
}

/** Removes the question from the address, so that a reload does not ask again. */
function AskedFor({ name, onAsk }: { readonly name: string; readonly onAsk: () => void }) {
  const [search, changeSearch] = useSearch();
  const isAsked = search.get("ask") === name;
  const ask = useEffectEvent(() => {
    changeSearch({ ask: undefined });
    onAsk();
  });
  useEffect(() => {
    if (isAsked) ask();
  }, [isAsked]);
  return null;
}
