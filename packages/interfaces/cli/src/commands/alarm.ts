import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { TrunklineError, durationText, tableLines } from "@trunkline/model";
import type { Alarm } from "@trunkline/model";
import { readPassword } from "../access/read-password.ts";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { exitCode, note, printJson, printText } from "../output/print.ts";
import { verdictLine } from "../output/verdict-text.ts";
import { localTime } from "../output/units.ts";
import type { Lines } from "../output/lines.ts";
import { paragraphs } from "../output/lines.ts";

export function addAlarmCommands(program: Command): void {
  const alarm = program.command("alarm").description("problems that need attention");
  alarm
    .command("list")
    .description("list all alarms, most severe first")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const { items, verdicts = [] } = await withClient(
        options,
        { acts: false },
        async ({ client }) => await client.call("alarms.list", {}, { signal: requestTimeout("long") }),
      );
      const alarms = items.length === 0 ? ["no alarms"] : items.map(alarmText);
      if (options.json === true) printJson({ alarms: items, verdicts });
      else printText(paragraphs([alarms, verdicts.map((one) => verdictLine(one.subject, one))]));
    });
  alarm
    .command("history")
    .option("--about <name>", "only alarms of this VM, host or switch")
    .description("list the latest starts and ends of alarms")
    .action(async (_: unknown, command: Command) => {
      await history(command.optsWithGlobals<GlobalOptions>());
    });
  alarm
    .command("acknowledge")
    .argument("<alarm>", "ID from the list")
    .option("--comment <text>", "note for others, such as what you are doing about the alarm", "")
    .description("stop mail and webhook notifications that an alarm is active; it stays in the list")
    .action(async (id: string, _: unknown, command: Command) => {
      const { comment, ...options } = command.optsWithGlobals<GlobalOptions & { readonly comment: string }>();
      const taken = await withClient(
        options,
        { acts: true, needsService: true },
        async ({ client }) =>
          await client.call(
            "alarms.acknowledge",
            { body: { id, comment } },
            { signal: requestTimeout("long"), idempotencyKey: randomUUID() },
          ),
      );
      if (options.json === true) printJson(taken);
      else printText(`acknowledged: ${taken.title}`);
    });
  alarm
    .command("mail")
    .option("--smtp <url>", "mail server, such as smtps://user@mail.example.org:465")
    .option("--from <address>", "sender")
    .option("--to <addresses...>", "recipients")
    .option("--password", "read the password of the mail user from standard input")
    .option("--off", "send no alarms by mail")
    .description("show or change the mail server and the recipients of alarms")
    .action(async (_: unknown, command: Command) => {
      await mail(command.optsWithGlobals<MailOptions>());
    });
  alarm
    .command("webhook")
    .argument("[url]", "address that receives the alarms")
    .option("--token", "read a bearer token from standard input")
    .option("--off", "call no webhook")
    .description("show or change the webhook of alarms")
    .action(async (url: string | undefined, _: unknown, command: Command) => {
      await webhook(url, command.optsWithGlobals<WebhookOptions>());
    });
  alarm
    .command("test")
    .description("send a test alarm to every configured receiver: mail, webhook, Alertmanager")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const { items } = await withClient(
        options,
        { acts: true, needsService: true },
        async ({ client }) =>
          await client.call("alarms.test", {}, { signal: requestTimeout("long"), idempotencyKey: randomUUID() }),
      );
      if (options.json === true) printJson({ ways: items });
      else
        printText(
          items.length === 0
            ? "no receiver is configured: set one up with trunkline alarm mail or alarm webhook, or in the configuration file (trunkline help alarms)"
            : items.map(({ name, problem }) => `${name}: ${problem === null ? "taken" : `not sent, ${problem}`}`),
        );
      if (items.length === 0 || items.some(({ problem }) => problem !== null)) process.exitCode = exitCode.failed;
    });
}

async function history({ about, ...options }: GlobalOptions & { readonly about?: string }): Promise<void> {
  const query = { words: "alarm", about };
  const { items, nextCursor } = await withClient(
    options,
    { acts: false, needsInventory: false },
    async ({ client }) => await client.call("events.list", { query }, { signal: requestTimeout("long") }),
  );
  const changes = items.flatMap(({ at, event }) =>
    event.kind === "alarm" ? [{ at, change: event.change, raisedAt: event.raisedAt, alarm: event.alarm }] : [],
  );
  if (options.json === true) printJson({ changes, hasMore: nextCursor !== null });
  else if (changes.length === 0) printText("no alarms were found");
  else
    printText(
      tableLines(changes, [
        { title: "TIME", value: ({ at }) => localTime(at) },
        {
          title: "CHANGE",
          value: ({ at, change, raisedAt }) =>
            change === "raised" ? change : `ended after ${durationText(Date.parse(at) - Date.parse(raisedAt))}`,
        },
        { title: "SEVERITY", value: ({ alarm }) => alarm.severity },
        { title: "ALARM", value: ({ alarm }) => alarm.title },
      ]),
    );
  if (options.json !== true && nextCursor !== null) note("find older alarms with: trunkline task list --problems");
}

interface WebhookOptions extends GlobalOptions {
  readonly token?: boolean;
  readonly off?: boolean;
}

async function webhook(
  url: string | undefined,
  { token: hasToken = false, off = false, ...options }: WebhookOptions,
): Promise<void> {
  if (url === undefined ? hasToken : off)
    throw new TrunklineError("usage.invalid", "give either an address, with or without --token, or --off");
  const token = hasToken ? await readPassword("trunkline alarm webhook URL --token < token-file") : undefined;
  const acts = url !== undefined || off;
  const body = { webhook: url === undefined ? null : { url, token } };
  const now = await withClient(options, { acts, needsService: true }, async ({ client }) =>
    acts
      ? await client.call("alarms.change-webhook", { body }, { signal: requestTimeout() })
      : await client.call("alarms.webhook", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson(now);
  else if (now.origin === null)
    printText(now.isChangeable ? "no webhook is set" : "the configuration file sets the webhook");
  else printText(`alarms are sent to a webhook at ${now.origin}`);
}

interface MailOptions extends GlobalOptions {
  readonly smtp?: string;
  readonly from?: string;
  readonly to?: readonly string[];
  readonly password?: boolean;
  readonly off?: boolean;
}

async function mail({ smtp, from, to, password, off, ...globals }: MailOptions): Promise<void> {
  // Existing scripts name the mail server with --server. A controller's address never has such a scheme.
  const isMailServer = smtp === undefined && /^smtps?:/i.test(globals.server ?? "");
  const server = isMailServer ? globals.server : smtp;
  const options = isMailServer ? { ...globals, server: undefined } : globals;
  const isChange = [server, from, to, password, off].some((option) => option !== undefined);
  const secret = password === true ? await readPassword("trunkline alarm mail --password < password-file") : undefined;
  const now = await withClient(options, { acts: isChange, needsService: true }, async ({ client }) => {
    const known = await client.call("alarms.mail", {}, { signal: requestTimeout() });
    if (!isChange) return known;
    const fields = {
      server: server ?? known.mail?.server ?? "",
      from: from ?? known.mail?.from ?? "",
      to: [...(to ?? known.mail?.to ?? [])],
      ...(secret === undefined ? {} : { password: secret }),
    };
    if (off !== true && (fields.server === "" || fields.from === "" || fields.to.length === 0))
      throw new TrunklineError("usage.invalid", "the first call needs --smtp, --from and --to");
    return await client.call(
      "alarms.change-mail",
      { body: { mail: off === true ? null : fields } },
      { signal: requestTimeout() },
    );
  });
  if (options.json === true) printJson(now);
  else
    printText(
      now.mail === null
        ? "alarms are not sent by mail"
        : `alarms are sent to ${now.mail.to.join(", ")} from ${now.mail.from} through ${now.mail.server}`,
    );
}

function alarmText({ id, kind, severity, title, why, since, acknowledged }: Alarm): Lines {
  const reason = `${why}${since === null ? "" : ` (since ${localTime(since)})`}`;
  // Only this kind has further lines, with advice.
  const reasons = kind === "vm-at-risk" ? reason.split("\n") : [reason];
  return [
    `${severity.padEnd("critical".length)}  ${title}`,
    reasons.map((line) => `          ${line}`),
    acknowledged === undefined
      ? `          id: ${id}`
      : `          acknowledged by ${acknowledged.by}${acknowledged.comment === "" ? "" : `: ${acknowledged.comment}`}`,
  ];
}
