import { z } from "zod";
import { limits } from "./limits.ts";
import { plainText } from "./names.ts";

export const acknowledgeBody = z.strictObject({
  id: z.string().min(1).max(limits.alarmIdChars).describe("ID of the alarm, from the list of alarms."),
  comment: plainText(limits.reasonChars).default("").describe("What is done about the alarm."),
});

export const alarmTestSchema = z.object({
  items: z.array(
    z.object({
      name: z.string().describe("Notification channel: `mail`, `webhook` or `alertmanager`."),
      problem: z.string().nullable().describe("Reason why the test failed. null: the channel accepted the alarm."),
    }),
  ),
});

const mailAddress = z.string().min(3).max(limits.mailChars);
const mailFields = {
  server: z
    .url({ protocol: /^smtps?$/, normalize: false })
    .max(limits.addressChars)
    .describe("Such as `smtp://mail.example.org:587` or `smtps://user@mail.example.org:465`, without a password."),
  from: mailAddress.describe("Sender."),
  to: z.array(mailAddress).min(1).max(limits.mailRecipients).describe("Recipients."),
};

export const alarmMailBody = z.strictObject({
  mail: z
    .strictObject({
      ...mailFields,
      password: z
        .string()
        .min(1)
        .max(limits.passwordCharsMax)
        .optional()
        .describe("Password of the user. Default: the stored one, if server and user are unchanged."),
    })
    .nullable()
    .describe("null: send no alarms by mail."),
});

export const alarmMailSchema = z.object({
  mail: z
    .object({ ...mailFields, server: z.string(), hasPassword: z.boolean() })
    .nullable()
    .describe("null: alarms are not sent by mail."),
  isChangeable: z.boolean().describe("false: the configuration file sets the mail server."),
});

export const alarmWebhookBody = z.strictObject({
  webhook: z
    .strictObject({
      url: z
        .url({ protocol: /^https?$/, normalize: false })
        .max(limits.uriChars)
        .regex(/^[^/]*\/\/[^/@]+(?:\/.*)?$/, "expected an address without a user and password")
        .describe("Receives a POST of `{raised, ended}`."),
      token: z
        .string()
        .max(limits.passwordCharsMax)
        .regex(/^[!-~]+$/)
        .optional()
        .describe("Bearer token. Default: none."),
    })
    .nullable()
    .describe("null: call no webhook."),
});

export const alarmWebhookSchema = z.object({
  origin: z
    .string()
    .nullable()
    .describe("Scheme and host of the stored address, whose path may be a secret. null: none is stored."),
  hasToken: z.boolean(),
  isChangeable: z.boolean().describe("false: the configuration file sets the webhook."),
});
