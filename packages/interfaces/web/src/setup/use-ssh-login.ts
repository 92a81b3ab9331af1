import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import type { HostLogin, SshLoginTest, TrunklineError } from "@trunkline/model";
import { useService } from "../data/service.ts";

export interface SshLogin {
  /** Result of the last attempt for this address, unless it worked. */
  readonly open: SshLoginTest | undefined;
  readonly isConfirmed: boolean;
  readonly confirm: (isConfirmed: boolean) => void;
  /** The user must first confirm the host's key. */
  readonly isBlocked: boolean;
  readonly isPending: boolean;
  readonly error: TrunklineError | null;
  /** Trusts a confirmed host key, tries the login, and calls `then` if it works. */
  readonly connect: (then: (login: HostLogin) => void) => void;
  readonly createKey: () => void;
}

/** The steps of a first ssh login to a host or a switch. */
export function useSshLogin(address: string): SshLogin {
  const { call } = useService();
  const [last, setLast] = useState<{ readonly address: string; readonly login: HostLogin }>();
  const [confirmed, setConfirmed] = useState<string>();
  const ssh = last?.address === address ? last.login.ssh : null;
  const fingerprint = ssh?.hostKey?.fingerprint;
  const isConfirmed = fingerprint !== undefined && fingerprint === confirmed;
  const step = useMutation<HostLogin, TrunklineError, { readonly address: string; readonly createsKey: boolean }>({
    mutationFn: async ({ createsKey }) => {
      const once = { idempotencyKey: crypto.randomUUID() };
      if (createsKey) return await call("ssh.create-key", { body: { address } }, once);
      if (isConfirmed) return await call("ssh.trust-host", { body: { address, fingerprint } }, once);
      return await call("ssh.test", { query: { address } });
    },
    onSuccess: (login, asked) => setLast({ address: asked.address, login }),
  });
  return {
    open: ssh === null || ssh.state === "works" ? undefined : ssh,
    isConfirmed,
    confirm: (isOn) => setConfirmed(isOn ? fingerprint : undefined),
    isBlocked: fingerprint !== undefined && !isConfirmed,
    isPending: step.isPending,
    error: step.variables?.address === address ? step.error : null,
    connect: (then) => {
      const onSuccess = (login: HostLogin): void => {
        if (login.ssh === null || login.ssh.state === "works") then(login);
      };
      step.mutate({ address, createsKey: false }, { onSuccess });
    },
    createKey: () => step.mutate({ address, createsKey: true }),
  };
}
