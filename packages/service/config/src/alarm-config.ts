import { z } from "zod";

const secretFile = (what: string) => z.string().min(1).max(4_096).optional().describe(`File with ${what}.`);
const ratio = (what: string) =>
  z.number().min(0.1).max(1).default(0.95).describe(`Alarm if a host uses more ${what} on average for five minutes.`);
const address = z.string().min(3).max(320);
const webUrl = z.url({ protocol: /^https?$/, normalize: false }).max(1_024);

export const alarmConfig = z
  .strictObject({
    intervalMs: z
      .int()
      .min(5_000)
      .max(3_600_000)
      .default(60_000)
      .describe("Time after which a notification that has failed is sent again."),
    holdMs: z
      .int()
      .min(0)
      .max(86_400_000)
      .default(60_000)
      .describe(
        "Time before an alarm, or its end, is sent. Failovers, doubled and crashed VMs, and damage by migrations that Proxmox VE or vSphere starts, are sent at once.",
      ),
    hostCpuRatio: ratio("CPU"),
    hostMemoryRatio: ratio("memory"),
    mail: z
      .strictObject({
        server: z
          .url({ protocol: /^smtps?$/, normalize: false })
          .max(1_024)
          .describe("Such as `smtp://mail.example.org` or `smtps://user@mail.example.org:465`."),
        passwordFile: secretFile("the password of that user"),
        from: address.describe("Sender."),
        to: z.array(address).min(1).max(100).describe("Recipients."),
      })
      .optional()
      .describe("Alarms by mail."),
    webhook: z
      .strictObject({
        url: webUrl.describe("Receives a POST of `{raised, ended, text}`, with alarms as in the API."),
        tokenFile: secretFile("the bearer token"),
      })
      .optional()
      .describe("Alarms to a program of yours."),
    alertmanager: z
      .strictObject({
        url: webUrl.describe("Alertmanager's address, without `/api/v2`."),
        tokenFile: secretFile("the bearer token"),
      })
      .optional()
      .describe("Alarms to Prometheus' Alertmanager, which groups, silences and routes them."),
  })
  .prefault({})
  .describe("Who hears of alarms without looking; trunkline help alarms explains each field.");
