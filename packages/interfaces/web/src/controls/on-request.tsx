/**
 * Sends expensive requests to hosts and switches only after a click. The address records the click, so that a reload
 * keeps the result.
 */
import { Button } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { useSearch } from "../data/use-address.ts";

export interface OnRequestProps {
  readonly field: string;
  readonly button: string;
  readonly children: () => ReactNode;
}

export function OnRequest({ field, button, children }: OnRequestProps) {
  const [search, changeSearch] = useSearch();
  if (search.has(field)) return children();
  const ask = (): void => changeSearch({ [field]: "asked" });
  return (
    <Button variant="secondary" size="sm" onClick={ask}>
      {button}
    </Button>
  );
}
