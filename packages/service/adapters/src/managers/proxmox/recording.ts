/** Records and replays the answers of Proxmox VE. Each exchange is `{ method, path, params, status, reason, body }`. */
import type { ManagerReading } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { z } from "zod";
import type { HttpAnswer, HttpRequest, Transport } from "../https.ts";
import { ProxmoxApi, apiRoot, jsonOf } from "./api.ts";
import { bondMaster, changesVlans } from "./node-network.ts";
import { ProxmoxReader } from "./reader.ts";
import { TaskLogs } from "./tasks.ts";
import { addsNics } from "./guest-config.ts";

export const proxmoxExchange = z.object({
  method: z.string(),
  path: z.string(),
  params: z.record(z.string(), z.union([z.string(), z.number()])).default({}),
  status: z.number(),
  reason: z.string().default(""),
  body: z.unknown().optional(),
});
export type ProxmoxExchange = z.output<typeof proxmoxExchange>;

/** @returns undefined for a login. */
export function exchangeOf(request: HttpRequest, { status, reason, text }: HttpAnswer): ProxmoxExchange | undefined {
  if (request.method !== "GET") return undefined;
  const { path, params } = targetOf(request);
  const body = fields.safeParse(jsonOf(text)).data;
  const kept = body && {
    ...body,
    data: withoutSecrets(path, body["data"]),
    changes: body["changes"] ? "(removed)" : undefined,
  };
  return { method: request.method, path, params, status, reason, body: kept ?? null };
}

export function targetOf({ path, body }: Pick<HttpRequest, "path" | "body">): Pick<ProxmoxExchange, "path" | "params"> {
  const [own = "", query = body ?? ""] = path.slice(apiRoot.length).split("?");
  return { path: own, params: Object.fromEntries(new URLSearchParams(query)) };
}

const fields = z.record(z.string(), z.unknown());

/** Configurations, options and comments may contain passwords and keys, so only known fields of them stay. */
function withoutSecrets(path: string, data: unknown): unknown {
  const only = (pattern: RegExp) =>
    Object.entries(fields.safeParse(data).data ?? {}).filter(([key]) => pattern.test(key));
  if (path.endsWith("/config")) {
    const hasOwnNics = only(/^args$/).some(([, args]) => addsNics.test(String(args)));
    const kept = only(/^(?:net\d+|name|memory|cpu|kvm|cores|sockets|lock|template)$/);
    return data && { ...Object.fromEntries(kept), ...(hasOwnNics && { args: "-netdev (removed)" }) };
  }
  if (path === "/cluster/options") return data && Object.fromEntries(only(/^(?:migration|crs)$/));
  if (!Array.isArray(data)) return data;
  return data.map((item: unknown) => {
    const entries = Object.entries(fields.safeParse(item).data ?? {}).filter(
      ([key]) => !/^(?:comments?6?|alias|tags)$/.test(key),
    );
    return Object.fromEntries(
      entries.map(([key, value]) => [key, /^options6?$/.test(key) ? optionLines(value) : value]),
    );
  });
}

/** Keeps of a free-form line only whether it changes VLANs. */
const optionLines = (lines: unknown): readonly string[] =>
  (z.array(z.string()).safeParse(lines).data ?? []).flatMap((line) => {
    if (/^bridge[-_][\w-]+ [\w -]+$/.test(line) || bondMaster.test(line)) return [line];
    return changesVlans.test(line) ? ["(removed: a command that may change a VLAN)"] : [];
  });

/** Answers each request with the last recorded answer for its path, and prefers one with the same parameters. */
export function replayProxmox(exchanges: readonly ProxmoxExchange[]): Transport {
  const byPath = Map.groupBy(exchanges, ({ method, path }) => `${method} ${decodeURIComponent(path)}`);
  return {
    host: "the recording",
    send: async (request) => {
      const { path, params } = targetOf(request);
      // A list that was filtered by type lacks the other resources.
      const usable = (byPath.get(`${request.method} ${decodeURIComponent(path)}`) ?? []).filter(
        (exchange) => exchange.params["type"] === undefined || exchange.params["type"] === params["type"],
      );
      const isSame = (exchange: ProxmoxExchange): boolean =>
        Object.entries(params).every(([key, value]) => String(exchange.params[key]) === value);
      const found = usable.findLast(isSame) ?? usable.at(-1);
      const { status, reason, body } = found ?? { status: 501, reason: "the recording has no such answer", body: null };
      return await Promise.resolve({ status, reason, cookies: [], text: JSON.stringify(body ?? null) });
    },
    close: () => undefined,
  };
}

/** The rights were tested when the recording was made. */
export async function readProxmoxRecording(
  exchanges: readonly ProxmoxExchange[],
  clock: Clock,
  signal: AbortSignal,
): Promise<ManagerReading> {
  const access = { product: "proxmox", url: "https://recording.invalid" } as const;
  const api = new ProxmoxApi(() => replayProxmox(exchanges), access, {
    kind: "token",
    token: "recording@pve!replay=(none)",
  });
  return await new ProxmoxReader(api, access, new TaskLogs(api), clock).read([], signal);
}
