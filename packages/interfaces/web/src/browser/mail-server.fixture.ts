/**
 * Mail server that keeps all received messages. It implements the part of RFC 5321 that a client without a login needs.
 */
import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";

export interface MailServer extends AsyncDisposable {
  readonly url: string;
  /** Complete messages, including headers. */
  readonly messages: readonly string[];
}

export async function startMailServer(): Promise<MailServer> {
  const messages: string[] = [];
  const clients = new Set<Socket>();
  const server = createServer((client) => {
    clients.add(client);
    client.on("error", () => undefined).once("close", () => clients.delete(client));
    serve(client, messages);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `smtp://127.0.0.1:${(server.address() as AddressInfo).port}`,
    messages,
    [Symbol.asyncDispose]: async () => {
      server.close();
      for (const client of clients) client.destroy();
      await once(server, "close");
    },
  };
}

const endOfMessage = "\r\n.\r\n";

function serve(client: Socket, messages: string[]): void {
  let text = "";
  let isMessage = false;
  const say = (line: string): void => void client.write(`${line}\r\n`);
  say("220 mail.test");
  client.setEncoding("utf8").on("data", (chunk: string) => {
    text += chunk;
    for (;;) {
      const end = isMessage ? endOfMessage : "\r\n";
      const at = text.indexOf(end);
      if (at < 0) return;
      const received = text.slice(0, at);
      text = text.slice(at + end.length);
      if (isMessage) messages.push(received);
      const command = isMessage ? "" : received.slice(0, 4).toUpperCase();
      isMessage = command === "DATA";
      if (isMessage) say("354 go on");
      else say(command === "QUIT" ? "221 bye" : "250 ok");
    }
  });
}
