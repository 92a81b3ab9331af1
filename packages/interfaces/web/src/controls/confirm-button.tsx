import { useMutation } from "@tanstack/react-query";
import { useEffect, useEffectEvent, useState } from "react";
import type { ReactNode } from "react";
import type { TrunklineError } from "@trunkline/model";
import { useSearch } from "../data/use-address.ts";
import { ActButton } from "./act-button.tsx";
import type { ActButtonProps } from "./act-button.tsx";
import { Dialog } from "./dialog.tsx";

export interface ConfirmButtonProps extends Pick<ActButtonProps, "needs"> {
  readonly label: string;
  readonly question: string;
  readonly what: ReactNode;
  /** Sends the request. The dialog stays open until it succeeds, and shows its error. */
  readonly act: () => Promise<unknown>;
  /** The address `?ask=NAME` opens the dialog, so that the search can offer the action. */
  readonly name?: string;
}

export function ConfirmButton({ label, question, what, name, needs, act }: ConfirmButtonProps) {
  const [isOpen, setOpen] = useState(false);
  const request = useMutation<unknown, TrunklineError>({ mutationFn: act, onSuccess: () => setOpen(false) });
  const open = (): void => {
    request.reset();
    setOpen(true);
  };
  return (
    <>
      {name !== undefined && <AskedFor name={name} onAsk={open} />}
      <ActButton needs={needs} variant="link" isPending={request.isPending && !isOpen} onAct={open}>
        {label}
      </ActButton>
      {isOpen && (
        <Dialog
          title={question}
          label={label}
          needs={needs}
          variant="danger"
          isPending={request.isPending}
          error={request.error}
          onAct={() => request.mutate()}
          close={() => setOpen(false)}
        >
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
