import { QueryClient } from "@tanstack/react-query";
import { temporaryErrors } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";

export const queryClient = (): QueryClient =>
  new QueryClient({
    defaultOptions: {
      queries: {
        staleTime: limits.eventRefreshMs,
        retry: (count, error) => count < 1 && error instanceof TrunklineError && temporaryErrors.has(error.code),
        // The live connection detects whether the service is reachable. The browser's own online state is ignored.
        networkMode: "always",
        refetchOnReconnect: false,
      },
      mutations: { networkMode: "always" },
    },
  });
