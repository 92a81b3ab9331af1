import type { ReactNode } from "react";

export interface Column<T> {
  readonly title: string;
  readonly cell: (row: T) => ReactNode;
  readonly isNumber?: boolean;
  /** Key that `Sorting` gets for this column. Columns without it cannot be sorted. */
  readonly sort?: string;
}
