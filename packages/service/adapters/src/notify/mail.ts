import { createTransport } from "nodemailer";
import { TrunklineError, messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { AlarmNotification, AlarmSender } from "@trunkline/ports";

const subjectChars = 160;
const inOneLine = (text: string): string => text.replaceAll(/\s+/g, " ");

function letterOf({ raised, ended }: AlarmNotification): { readonly subject: string; readonly text: string } {
  const [worst] = raised;
  const rest = raised.length - 1;
  const about =
    worst === undefined
      ? `resolved: ${ended[0]?.title ?? "an alarm"}${ended.length > 1 ? ` and ${ended.length - 1} more` : ""}`
      : `${worst.severity}: ${worst.title}${rest > 0 ? ` and ${rest} more` : ""}`;
  const lines = [
    ...raised.flatMap(({ severity, title, why, since }) => [
      `${severity.toUpperCase()}  ${inOneLine(title)}`,
      `    ${inOneLine(why)}${since === null ? "" : ` (since ${since})`}`,
    ]),
    ...(ended.length === 0 ? [] : ["", "Over:", ...ended.map(({ title }) => `    ${inOneLine(title)}`)]),
    "",
    "List all alarms with: trunkline alarm list. Acknowledge an alarm with: trunkline alarm acknowledge ID",
  ];
  return { subject: `Trunkline: ${about}`.slice(0, subjectChars), text: `${lines.join("\n")}\n` };
}

export interface MailAccess {
  /** `smtp://host:25`, `smtps://user@host:465`. */
  readonly server: string;
  readonly password?: string;
  readonly from: string;
  readonly to: readonly string[];
}

export function mailSender({ server, password, from, to }: MailAccess): AlarmSender {
  const url = new URL(server);
  const user = decodeURIComponent(url.username);
  const transport = createTransport({
    // URLs put IPv6 addresses in brackets; sockets need them without.
    host: url.hostname.replace(/^\[(.*)\]$/, "$1"),
    port: url.port === "" ? (url.protocol === "smtps:" ? 465 : 25) : Number(url.port),
    secure: url.protocol === "smtps:",
    // Without `requireTLS`, a server that offers no STARTTLS would get the password in clear text.
    ...(user === "" ? {} : { requireTLS: true, auth: { user, pass: password ?? decodeURIComponent(url.password) } }),
    connectionTimeout: sharedLimits.alarmSendMs,
    greetingTimeout: sharedLimits.alarmSendMs,
    socketTimeout: sharedLimits.alarmSendMs,
  });
  return {
    name: "mail",
    wants: "changes",
    send: async (notification: AlarmNotification) => {
      try {
        await transport.sendMail({ from, to: [...to], ...letterOf(notification) });
      } catch (cause) {
        if (user === "" || (cause as NodeJS.ErrnoException).code !== "ETLS") throw cause;
        throw new TrunklineError(
          "alarm.not-sent",
          `${url.host} did not start TLS, so the password was not sent. Use smtps://, a port with STARTTLS, or no user (${messageOf(cause)})`,
          { cause },
        );
      }
    },
  };
}
