import { unescape } from "node:querystring";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Alarm } from "@trunkline/model";
import type { AlarmNotification, AlarmSender, Clock } from "@trunkline/ports";
import { letterOf } from "./letter.ts";

const limits = {
  alarmAnswerChars: 300,
  /** A text that shares this many consecutive letters or digits with a secret is not quoted. */
  fragmentChars: 4,
} as const;

export interface WebAccess {
  readonly url: string;
  readonly token?: string;
}

export const webhookSender = (access: WebAccess): AlarmSender => ({
  name: "webhook",
  wants: "changes",
  send: async ({ raised, ended }, signal) => {
    const text = withoutMentions(letterOf({ raised, ended }).text.trim());
    await post(access, access.url, { raised, ended, text }, signal);
  },
});

/** Slack reads `<…>` as a link or a mention (api.slack.com, "Escaping text"), and names of VMs must stay text. */
const withoutMentions = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

/**
 * Alertmanager resolves an alert at `endsAt` unless it is sent again. So `endsAt` covers several intervals, in case a
 * request fails.
 */
export const alertmanagerSender = (access: WebAccess, clock: Clock, intervalMs: number): AlarmSender => ({
  name: "alertmanager",
  wants: "state",
  send: async ({ raised, ended }: AlarmNotification, signal) => {
    const now = clock.timestamp();
    const later = new Date(Date.parse(now) + missedPolls * intervalMs).toISOString();
    const alerts = [
      ...raised.map((alarm) => alertOf(alarm, now, later)),
      ...ended.map((alarm) => alertOf(alarm, now, now)),
    ];
    await post(access, `${access.url.replace(/\/+$/, "")}/api/v2/alerts`, alerts, signal);
  },
});

const missedPolls = 4;

const alertOf = (
  { id, kind, severity, title, why, since, host, acknowledged }: Alarm,
  now: string,
  endsAt: string,
) => ({
  labels: { alertname: `trunkline-${kind}`, severity, alarm: id, host },
  annotations: {
    summary: title,
    description: why,
    ...(acknowledged === undefined ? {} : { acknowledged: `by ${acknowledged.by}: ${acknowledged.comment}` }),
  },
  // Without `startsAt`, Alertmanager uses the end time, and it rejects a start after the end (api/v2/api.go,
  // postAlertsHandler).
  startsAt: since === null || Date.parse(since) > Date.parse(now) ? now : since,
  endsAt,
});

/** Errors name only the server, and have no cause, because the rest of the address and the token are secrets. */
async function post(access: WebAccess, url: string, body: unknown, signal: AbortSignal): Promise<void> {
  const { token } = access;
  const failure = (what: string, detail: string): TrunklineError => {
    const text = detail.slice(0, limits.alarmAnswerChars);
    const quoted = repeatsSecret(text, access)
      ? " (the text is left out, because it may contain a secret)"
      : `: ${text}`;
    return new TrunklineError("alarm.not-sent", `${new URL(url).host} ${what}${text === "" ? "" : quoted}`);
  };
  const answer = await fetch(url, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify(body),
    redirect: "error",
    signal,
  }).catch((error: unknown) => {
    // The message of a network error is only "fetch failed".
    throw failure("could not be called", messageOf((error as Error).cause ?? error));
  });
  if (!answer.ok) throw failure(`answered ${answer.status}`, await answer.text());
}

/** Compares fragments of words, because servers escape, shorten or split what they quote, or change its case. */
function repeatsSecret(text: string, { url, token = "" }: WebAccess): boolean {
  const { username, password, pathname, search } = new URL(url);
  const secret = [username, password, pathname, search, token].join(" ");
  const quoted = new Set(fragmentsOf(text));
  return fragmentsOf(`${secret} ${unescape(secret)}`).some((fragment) => quoted.has(fragment));
}

const fragmentsOf = (text: string): readonly string[] =>
  (text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []).flatMap((word) =>
    Array.from({ length: Math.max(1, word.length - limits.fragmentChars + 1) }, (_, at) =>
      word.slice(at, at + limits.fragmentChars),
    ),
  );
