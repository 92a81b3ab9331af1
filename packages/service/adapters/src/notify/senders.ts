import { readFileSync } from "node:fs";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { AlarmSender, Clock } from "@trunkline/ports";
import type { LiveConfig, ServiceConfig } from "@trunkline/config";
import { mailSender } from "./mail.ts";
import { alertmanagerSender, webhookSender } from "./web.ts";

/** @param stored settings that were changed while the controller runs. They apply to the next message. */
export function liveAlarmSenders(
  config: ServiceConfig["alarms"],
  clock: Clock,
  stored: Pick<LiveConfig, "storedMail" | "storedWebhook"> | undefined,
): () => readonly AlarmSender[] {
  const fixed = alarmSenders(config, clock);
  return () => {
    const { storedMail: mail, storedWebhook: webhook } = stored ?? {};
    return [
      ...(mail === undefined ? [] : [mailSender(mail)]),
      ...(webhook === undefined ? [] : [webhookSender(webhook)]),
      ...fixed,
    ];
  };
}

function alarmSenders(config: ServiceConfig["alarms"], clock: Clock): readonly AlarmSender[] {
  const { mail, webhook, alertmanager, intervalMs } = config;
  return [
    ...(mail === undefined ? [] : [mailSender({ ...mail, ...secretIn("password", mail.passwordFile) })]),
    ...(webhook === undefined ? [] : [webhookSender({ ...webhook, ...secretIn("token", webhook.tokenFile) })]),
    ...(alertmanager === undefined
      ? []
      : [alertmanagerSender({ ...alertmanager, ...secretIn("token", alertmanager.tokenFile) }, clock, intervalMs)]),
  ];
}

function secretIn<K extends string>(name: K, file: string | undefined): { readonly [key in K]?: string } {
  if (file === undefined) return {};
  try {
    return { [name]: readFileSync(file, "utf8").trim() } as { readonly [key in K]: string };
  } catch (cause) {
    throw new TrunklineError(
      "config.invalid",
      `a password or token file for alarms could not be read: ${messageOf(cause)}`,
      {
        cause,
      },
    );
  }
}
