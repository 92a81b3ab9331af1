import { QueryClientProvider } from "@tanstack/react-query";
import { Suspense, useState } from "react";
import { Link, Navigate, RouterProvider, createBrowserRouter, useLocation, useRouteError } from "react-router";
import { createBriefClient, fetchTransport } from "@trunkline/api";
import { messageOf } from "@trunkline/model";
import { ServiceContext } from "../data/service.ts";
import { queryClient } from "../data/query-client.ts";
import { timedClient } from "../data/timed-client.ts";
import { Frame } from "../frame/frame.tsx";
import { LiveProvider } from "../live/live-provider.tsx";
import { NoticesProvider } from "../notices/notices.tsx";
import { SessionGate } from "../session/session-gate.tsx";
import { CommandsProvider } from "../commands/commands.tsx";
import { StateView } from "../states/state-view.tsx";
import { lazyPage } from "./lazy-page.tsx";
import { screens } from "./screens.ts";

const makeRouter = () =>
  createBrowserRouter([
    {
      element: <Frame />,
      errorElement: <BrokenPage />,
      children: [
        ...screens.map(({ path, load }) => {
          const Page = lazyPage(load);
          const element = (
            <Suspense fallback={<StateView kind="loading" />}>
              <Page />
            </Suspense>
          );
          return { path, element, errorElement: <BrokenPage /> };
        }),
        { path: "/login", element: <Navigate to="/" replace /> },
        { path: "/simulator", element: <SimulatorNote /> },
        { path: "/topology", element: <ToMap /> },
        { path: "*", element: <UnknownPage /> },
      ],
    },
  ]);

export function App() {
  const [client] = useState(() =>
    timedClient(createBriefClient(trunklineVersion, { transport: fetchTransport(window.location.origin) })),
  );
  const [queries] = useState(queryClient);
  const [router] = useState(makeRouter);
  return (
    <ServiceContext value={client}>
      <QueryClientProvider client={queries}>
        <SessionGate>
          <LiveProvider>
            <NoticesProvider>
              <CommandsProvider>
                <RouterProvider router={router} />
              </CommandsProvider>
            </NoticesProvider>
          </LiveProvider>
        </SessionGate>
      </QueryClientProvider>
    </ServiceContext>
  );
}

/** Links to /topology open the map of the Overview, by default with the load of the links. */
function ToMap() {
  const search = new URLSearchParams(useLocation().search);
  if (!search.has("layer")) search.set("layer", "load");
  return <Navigate to={`/?${search.toString()}`} replace />;
}

function SimulatorNote() {
  return (
    <StateView
      isPage
      kind="empty"
      title="The simulator is a command"
      what="It compares two policies without affecting the real cluster:"
      command="trunkline simulate FOLDER --compare threshold=3 --compare threshold=5 --seeds 20"
    />
  );
}

function UnknownPage() {
  return (
    <StateView isPage kind="not-found" title="Page not found" what="Check the address, or use the search.">
      <Link to="/">Overview</Link>
    </StateView>
  );
}

/** Message of Chromium, Firefox or Safari if a script of the pages cannot be loaded. */
const missingScript = /dynamically imported module|importing a module script/i;

function BrokenPage() {
  const message = messageOf(useRouteError());
  const retry = (): void => window.location.reload();
  return missingScript.test(message) ? (
    <StateView
      isPage
      kind="disconnected"
      title="Could not load this page"
      what="The Trunkline server cannot be reached, or was updated."
      retry={retry}
    />
  ) : (
    <StateView
      isPage
      kind="error"
      title="Something went wrong"
      what="Reload the page; if it happens again, report this error:"
      next={message}
      retry={retry}
    />
  );
}
