import type { HandlersOf, HandlerContext } from "../call.ts";
import { requireRightsFor } from "../auth/host-rights.ts";

export function setupHandlers({ plane }: HandlerContext): HandlersOf<"ssh" | "power-controls"> {
  return {
    "ssh.test": async ({ query, caller, signal }) => {
      requireRightsFor({ uri: query.address }, caller);
      return { status: 200, body: await plane.ssh.test(query.address, signal) };
    },
    "ssh.trust-host": async ({ body: { address, fingerprint }, caller, signal, note }) => {
      requireRightsFor({ uri: address }, caller);
      const login = await plane.ssh.trustHost(address, fingerprint, signal);
      note({ subject: `${address} ${fingerprint}` });
      return { status: 200, body: login };
    },
    "ssh.create-key": async ({ body, caller, signal }) => {
      requireRightsFor({ uri: body.address }, caller);
      return { status: 200, body: await plane.ssh.createKey(body.address, signal) };
    },
    "power-controls.list": async () => ({ status: 200, body: { items: plane.powerControls.list() } }),
    "power-controls.certificate": async ({ query, signal }) => ({
      status: 200,
      body: await plane.powerControls.certificate(query.url, signal),
    }),
    "power-controls.add": async ({ params: { name }, body: { control, isNew }, signal, note }) => {
      note({ subject: `${name} ${control.method}` });
      return { status: 201, body: { checks: await plane.powerControls.add(name, control, signal, isNew) } };
    },
    "power-controls.test": async ({ params, signal }) => ({
      status: 200,
      body: { checks: await plane.powerControls.test(params.name, signal) },
    }),
    "power-controls.remove": async ({ params: { name, method }, note }) => {
      note({ subject: `${name} ${method}` });
      await plane.powerControls.remove(name, method);
      return { status: 204, body: null };
    },
  };
}
