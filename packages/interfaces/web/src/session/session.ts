import { createContext, useContext } from "react";
import type { AnswerOf } from "@trunkline/api";
import { assert, mayAct } from "@trunkline/model";
import type { Role } from "@trunkline/model";

export type Caller = AnswerOf<"accounts.me">;

export const SessionContext = createContext<Caller | null>(null);

export function useCaller(): Caller {
  const caller = useContext(SessionContext);
  assert(caller !== null, "this is shown to those who are logged in");
  return caller;
}

export const useMay = (needed: Role): boolean => mayAct(useCaller().role, needed);
