/** Loads the script of a page on first use. React shows the previous page meanwhile, which is right only for a moment. */
import { Suspense, lazy } from "react";
import type { ComponentType } from "react";
import { limits } from "../limits.ts";
import { StateView } from "../states/state-view.tsx";
import { useAfter } from "../states/use-after.ts";
import type { Screen } from "./screen.ts";

export function lazyPage(load: Screen["load"]): ComponentType {
  const Page = lazy(async () => ({ default: (await load()).Page }));
  const LatePage = () => (
    <Suspense fallback={<LateScript />}>
      <Page />
    </Suspense>
  );
  return lazy(async () => {
    const moment = new Promise<undefined>(
      (resolve) => void setTimeout(() => resolve(undefined), limits.previousPageMs),
    );
    return { default: (await Promise.race([load(), moment]))?.Page ?? LatePage };
  });
}

function LateScript() {
  return useAfter(limits.requestTimeoutMs) ? (
    <StateView
      isPage
      kind="timeout"
      title="Could not load this page"
      what="The server did not answer. It may be busy."
      retry={() => window.location.reload()}
    />
  ) : (
    <StateView kind="loading" />
  );
}
