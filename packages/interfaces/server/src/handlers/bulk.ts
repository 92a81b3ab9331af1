import type { BulkAction } from "@trunkline/model";
import type { Caller } from "../auth/credentials.ts";
import { missingScope } from "../auth/rights.ts";
import type { HandlerContext, HandlersOf } from "../call.ts";

/** VMs named in the audit log. The subject of an entry is short. */
const namedVms = 10;

export function bulkHandlers({ plane }: HandlerContext): HandlersOf<"bulk"> {
  return {
    "bulk.create": async ({ body: { dryRun, action, vms, target, mayVanish, ...options }, caller, note }) => {
      refuseOutOfScope(action, caller);
      const spec = { action, vms, target, mayVanish, options };
      note({ isDryRun: dryRun });
      if (dryRun) return { status: 200, body: await plane.bulk.preview(spec) };
      note({ subject: `${action} ${vms.length} VMs ${vms.slice(0, namedVms).join(" ")}` });
      return { status: 202, body: await plane.bulk.request(spec, caller.actor) };
    },
    "bulk.list": async ({ query }) => ({ status: 200, body: { items: await plane.bulk.list(query.limit) } }),
    "bulk.show": async ({ params }) => ({ status: 200, body: await plane.bulk.find(params.id) }),
    "bulk.cancel": async ({ params, caller }) => ({
      status: 200,
      body: await plane.bulk.cancel(params.id, caller.actor),
    }),
  };
}

/** The scope of these operations is `vms`. Migrations also need `moves`, like single migrations. */
function refuseOutOfScope(action: BulkAction, { actor, scopes }: Caller): void {
  if (action !== "migrate" || scopes === undefined || scopes.includes("moves")) return;
  throw missingScope(actor, scopes, "moves");
}
