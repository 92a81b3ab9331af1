/** Converts the address of a mail server, such as smtps://user@mail.example.org:465, to form fields and back. */
export interface MailServer {
  readonly host: string;
  readonly port: string;
  /** `smtp` begins without encryption, and uses STARTTLS if the server offers it. A login requires STARTTLS. */
  readonly scheme: "smtp" | "smtps";
  readonly user: string;
}

export const noServer: MailServer = { host: "", port: "", scheme: "smtp", user: "" };

export function mailServerOf(address: string): MailServer {
  if (!URL.canParse(address)) return noServer;
  const { protocol, hostname, port, username } = new URL(address);
  return {
    host: hostname.replace(/^\[(.*)\]$/, "$1"),
    port,
    scheme: protocol === "smtps:" ? "smtps" : "smtp",
    user: decodeURIComponent(username),
  };
}

export function mailAddressOf({ host, port, scheme, user }: MailServer): string {
  const name = host.includes(":") ? `[${host}]` : host.trim();
  return `${scheme}://${user === "" ? "" : `${encodeURIComponent(user)}@`}${name}${port === "" ? "" : `:${port}`}`;
}
