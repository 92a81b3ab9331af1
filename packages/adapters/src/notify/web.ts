import { TrunklineError } from "@trunkline/model";
import type { Alarm } from "@trunkline/model";
import type { AlarmNotification, AlarmSender, Clock } from "@trunkline/ports";

const limits = {
  alarmAnswerChars: 300,
} as const;

export interface WebAccess {
  readonly url: string;
  readonly token?: string;
}

export const webhookSender = (access: WebAccess): AlarmSender => ({
  name: "webhook",
  wants: "changes",
  send: async ({ raised, ended }, signal) => {
    await post(access, access.url, { raised, ended }, signal);
  },
});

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

async function post({ token }: WebAccess, url: string, body: unknown, signal: AbortSignal): Promise<void> {
  const answer = await fetch(url, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify(body),
    redirect: "error",
    signal,
  });
  if (answer.ok) return;
  const output = (await answer.text()).slice(0, limits.alarmAnswerChars);
  throw new TrunklineError(
    "alarm.not-sent",
    `${new URL(url).host} answered ${answer.status}${output === "" ? "" : `: ${output}`}`,
  );
}
