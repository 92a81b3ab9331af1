import type { Alarm } from "@trunkline/model";

/** An alarm without its ID. `of` identifies the subject of the alarm and becomes part of the ID. */
export type Untitled = Omit<Alarm, "id"> & { readonly of: string };

export const warning = <K extends Alarm["kind"]>(kind: K, of: string) => ({ kind, severity: "warning", of }) as const;
export const critical = <K extends Alarm["kind"]>(kind: K, of: string) => ({ kind, severity: "critical", of }) as const;
