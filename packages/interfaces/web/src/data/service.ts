/** Returns the API client. Screens normally use `useAnswer` and `useAct`. */
import { createContext, useContext } from "react";
import { assert } from "@trunkline/model";
import type { PageClient } from "./timed-client.ts";

export const ServiceContext = createContext<PageClient | null>(null);

export function useService(): PageClient {
  const client = useContext(ServiceContext);
  assert(client !== null, "the page is inside of <App>");
  return client;
}
