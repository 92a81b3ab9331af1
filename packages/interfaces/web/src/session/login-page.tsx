/** Login with username and password, or with a token. After the first start there is only a token. */
import { Alert, Button, Form, FormGroup, TextInput } from "@patternfly/react-core";
import { useQueryClient, useMutation } from "@tanstack/react-query";
import { useState, useEffect } from "react";
import type { FormEvent } from "react";
import type { TrunklineError } from "@trunkline/model";
import { useAct } from "../data/use-act.ts";
import { keyOf, useAnswer } from "../data/use-answer.ts";
import { errorText } from "../show/error-text.ts";
import { LoginCard } from "./login-card.tsx";
import type { Caller } from "./session.ts";
import { ErrorAlert } from "../controls/error-alert.tsx";
import { useService } from "../data/service.ts";
import { limits } from "../limits.ts";

/**
 * Login with an OpenID provider, which redirects back to `/login`. The browser tab stores the state of the login, so
 * that responses to other logins are rejected.
 */
const waiting = "trunkline-login";

interface WaitingLogin {
  readonly pending: string;
  readonly from: string;
}

function ProviderLogin() {
  const client = useService();
  const ways = useAnswer("accounts.login-ways", {}, { everyMs: limits.slowRefreshMs });
  const begin = useMutation<void, TrunklineError>({
    mutationFn: async () => {
      const query = { returnTo: `${window.location.origin}/login` };
      const { url, pending } = await client.call("accounts.begin-login", { query });
      const { pathname, search } = window.location;
      const login: WaitingLogin = { pending, from: pathname === "/login" ? "/" : `${pathname}${search}` };
      window.sessionStorage.setItem(waiting, JSON.stringify(login));
      window.location.assign(url);
    },
  });
  const { mutate: finish, ...finished } = useMutation<void, TrunklineError, WaitingLogin>({
    mutationFn: async ({ pending, from }) => {
      const answer = Object.fromEntries(new URLSearchParams(window.location.search));
      // Removes the login code from the address and the browser history.
      window.history.replaceState(null, "", "/login");
      await client.call("accounts.login-by-provider", { body: { pending, answer } });
      window.location.replace(`${window.location.origin}${from}`);
    },
  });
  useEffect(() => {
    const login = takeWaiting();
    if (login !== undefined) finish(login);
  }, [finish]);
  const error = finished.error ?? begin.error;
  const provider = ways.data?.provider ?? null;
  if (provider === null) return null;
  return (
    <>
      <ErrorAlert error={error} />
      <Button
        isBlock
        variant="secondary"
        isLoading={begin.isPending || finished.isPending}
        isDisabled={begin.isPending || finished.isPending}
        onClick={() => begin.mutate()}
      >
        Log in with {provider}
      </Button>
    </>
  );
}

function takeWaiting(): WaitingLogin | undefined {
  const parameters = new URLSearchParams(window.location.search);
  if (window.location.pathname !== "/login" || !parameters.has("state")) return undefined;
  const text = window.sessionStorage.getItem(waiting);
  window.sessionStorage.removeItem(waiting);
  return text === null ? undefined : (JSON.parse(text) as WaitingLogin);
}

/** Reads the token in the link of `trunkline demo`, and removes it from the address. */
function takeLinkToken(): string | null {
  const { hash, pathname, search } = window.location;
  window.history.replaceState(null, "", `${pathname}${search}`);
  return new URLSearchParams(hash.slice(1)).get("token");
}

interface LoginPageProps {
  readonly hasEnded: boolean;
  /** Called before a login with a token while no user exists. */
  readonly onFirstLogin: () => void;
}

export function LoginPage({ hasEnded, onFirstLogin }: LoginPageProps) {
  const ways = useAnswer("accounts.login-ways", {}, { everyMs: limits.slowRefreshMs });
  const isFirst = ways.data?.hasUsers === false;
  const [chosen, setPath] = useState<"password" | "token">("password");
  const path = isFirst ? "token" : chosen;
  const [name, setName] = useState("");
  const [secret, setSecret] = useState("");
  const queries = useQueryClient();
  const byPassword = useAct("accounts.login");
  const byToken = useAct("accounts.login-by-token");
  const isToken = path === "token";
  const { error, isPending } = isToken ? byToken : byPassword;
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const onSuccess = (caller: Caller): void => void queries.setQueryData(keyOf("accounts.me", {}), caller);
    if (isFirst) onFirstLogin();
    if (isToken) byToken.mutate({ body: { token: secret.trim() } }, { onSuccess });
    else byPassword.mutate({ body: { name, password: secret } }, { onSuccess });
  };
  const acceptsLink = ways.data?.acceptsLink === true;
  const { mutate: logIn } = byToken;
  useEffect(() => {
    const token = acceptsLink ? takeLinkToken() : null;
    if (token !== null) logIn({ body: { token } });
  }, [acceptsLink, logIn]);
  if (ways.isPending) return null;
  return (
    <LoginCard title={isFirst ? "Welcome to Trunkline" : "Trunkline"}>
      {hasEnded && <Alert component="p" variant="info" isInline title="Your session has expired. Log in again." />}
      <ProviderLogin />
      {acceptsLink && (
        <p>
          Open the link that <code>trunkline demo</code> has printed.
        </p>
      )}
      {isFirst && !acceptsLink && (
        <p>
          No user exists yet. Paste the token from the file <code>first-admin-token</code> in the state folder of the
          controller. For the installed service, that is <code>/var/lib/trunkline</code>.
        </p>
      )}
      <Form onSubmit={submit}>
        {!isToken && (
          <FormGroup label="Username" fieldId="name">
            <TextInput
              id="name"
              value={name}
              autoFocus
              autoComplete="username"
              onChange={(_, value) => setName(value)}
            />
          </FormGroup>
        )}
        <FormGroup label={isToken ? "Token" : "Password"} fieldId="secret">
          <TextInput
            key={path}
            id="secret"
            type="password"
            autoFocus={isToken}
            value={secret}
            autoComplete={isToken ? "off" : "current-password"}
            onChange={(_, value) => setSecret(value)}
          />
        </FormGroup>
        {error !== null && (
          <Alert
            component="p"
            variant="danger"
            isInline
            title={isToken && error.code === "auth.invalid" ? "Invalid or expired token" : errorText(error)}
          >
            {error.hint}
          </Alert>
        )}
        <Button type="submit" isBlock isLoading={isPending} isDisabled={isPending || secret === ""}>
          Log in
        </Button>
        {!isFirst && (
          <Button variant="link" onClick={() => setPath(isToken ? "password" : "token")}>
            {isToken ? "Log in with a password" : "Log in with a token"}
          </Button>
        )}
      </Form>
    </LoginCard>
  );
}
