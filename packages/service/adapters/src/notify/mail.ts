import { createTransport } from "nodemailer";
import { TrunklineError, messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { AlarmNotification, AlarmSender } from "@trunkline/ports";
import { letterOf } from "./letter.ts";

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
