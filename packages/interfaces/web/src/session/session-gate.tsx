import { useState } from "react";
import type { ReactNode } from "react";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { errorText } from "../show/error-text.ts";
import { StateView } from "../states/state-view.tsx";
import { useLastingError } from "../states/use-lasting-error.ts";
import { FirstAdmin } from "./first-admin.tsx";
import { LoginPage } from "./login-page.tsx";
import { SessionContext } from "./session.ts";

export function SessionGate({ children }: { readonly children: ReactNode }) {
  const me = useAnswer("accounts.me", {}, { everyMs: limits.slowRefreshMs });
  const { error, retry } = useLastingError(me);
  const [isFirstLogin, setFirstLogin] = useState(false);
  if (me.error?.code.startsWith("auth.") === true) {
    return <LoginPage hasEnded={me.data !== undefined} onFirstLogin={() => setFirstLogin(true)} />;
  }
  if (isFirstLogin && me.data?.role === "admin") return <FirstAdmin onDone={() => setFirstLogin(false)} />;
  // Keeps the pages open while the service is temporarily unreachable.
  if (me.data !== undefined) return <SessionContext value={me.data}>{children}</SessionContext>;
  if (error?.code === "service.timeout") {
    const what = `${errorText(error)}. It may be busy. Retrying automatically.`;
    return (
      <main className="tl-login">
        <StateView isPage kind="timeout" title="The Trunkline server is not responding" {...{ what, retry }} />
      </main>
    );
  }
  if (error !== null) {
    return (
      <main className="tl-login">
        <StateView
          isPage
          kind="disconnected"
          title="Cannot reach the Trunkline server"
          what="Retrying automatically. If the server is not running, start it:"
          command="trunkline serve"
          retry={retry}
        />
      </main>
    );
  }
  return <StateView kind="loading" />;
}
