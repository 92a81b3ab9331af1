import { TrunklineError } from "@trunkline/model";
import type { AnswerOf } from "@trunkline/api";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { changesOf, secretChange } from "../changed-values.ts";

export function alarmHandlers({
  plane: { alarms, problems },
  settings,
  mailInFile,
}: HandlerContext): HandlersOf<"alarms"> {
  const mail = (): AnswerOf<"alarms.mail"> => {
    const known = mailInFile ?? settings?.storedMail;
    const isChangeable = settings !== undefined && !settings.isMailFixed;
    if (known === undefined) return { mail: null, isChangeable };
    const { from, to } = known;
    const { server, password } = withoutPassword(known.server);
    const hasPassword = password !== "" || "password" in known || "passwordFile" in known;
    return { mail: { server, from, to: [...to], hasPassword }, isChangeable };
  };
  const webhook = (): AnswerOf<"alarms.webhook"> => {
    const { url, token } = settings?.storedWebhook ?? {};
    return {
      origin: url === undefined ? null : new URL(url).origin,
      hasToken: token !== undefined,
      isChangeable: settings?.isWebhookFixed === false,
    };
  };
  const changeable = (): NonNullable<typeof settings> => {
    if (settings !== undefined) return settings;
    throw new TrunklineError("setting.fixed", "this controller was started without changeable settings");
  };
  return {
    "alarms.list": async ({ signal }) => ({ status: 200, body: await problems.list(signal) }),
    "alarms.acknowledge": async ({ body: { id, comment }, caller, signal }) => ({
      status: 200,
      body: await alarms.acknowledge(id, caller.actor, comment, signal),
    }),
    "alarms.test": async () => ({ status: 200, body: { items: await alarms.test() } }),
    "alarms.webhook": async () => ({ status: 200, body: webhook() }),
    "alarms.change-webhook": async ({ body, note }) => {
      note({ subject: "alarms.webhook" });
      const before = webhook();
      await changeable().changeWebhook(body.webhook);
      // The path of a webhook is often its secret, so the log has only the origin.
      const changes = changesOf({ "alarms.webhook": before.origin }, { "alarms.webhook": webhook().origin });
      const secrets = body.webhook?.token === undefined ? [] : [secretChange("alarms.webhook.token")];
      note({ changes: [...(changes.length === 0 ? [secretChange("alarms.webhook")] : changes), ...secrets] });
      return { status: 200, body: webhook() };
    },
    "alarms.mail": async () => ({ status: 200, body: mail() }),
    "alarms.change-mail": async ({ body, note }) => {
      note({ subject: "alarms.mail" });
      const before = mail();
      await changeable().changeMail(body.mail);
      const after = mail();
      const secret = body.mail?.password === undefined ? [] : [secretChange("alarms.mail.password")];
      note({ changes: [...changesOf(fieldsOf(before), fieldsOf(after), "alarms.mail."), ...secret] });
      return { status: 200, body: after };
    },
  };
}

const fieldsOf = ({ mail }: AnswerOf<"alarms.mail">): object => ({
  server: mail?.server,
  from: mail?.from,
  to: mail?.to,
});

/**
 * Separates the password from the address of a mail server, because the address in a configuration file may contain it.
 */
function withoutPassword(server: string): { readonly server: string; readonly password: string } {
  const url = new URL(server);
  const { password } = url;
  if (password === "") return { server, password };
  url.password = "";
  return { server: url.href, password };
}
