/** The secrets of alarm receivers reach neither the network in clear text nor an error. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { IncomingMessage } from "node:http";
import { createServer as createTcpServer } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { inspect } from "node:util";
import type { AlarmSender } from "@trunkline/ports";
import { describe, expect, it, onTestFinished } from "vitest";
import { systemClock } from "../index.ts";
import { mailSender } from "./mail.ts";
import { alertmanagerSender, webhookSender } from "./web.ts";
import type { WebAccess } from "./web.ts";

async function addressOf(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns the error with its stack and causes, or "undefined". */
const failureOf = async (sender: AlarmSender): Promise<string> =>
  inspect(await sender.send({ raised: [], ended: [] }, new AbortController().signal).catch((error: unknown) => error));

describe("a mail server without STARTTLS", () => {
  async function sendAs(login: string, password?: string) {
    const received: string[] = [];
    const answers: Readonly<Record<string, string>> = {
      EHLO: "250-mail\r\n250 AUTH PLAIN",
      STARTTLS: "502 unknown command",
      AUTH: "235 ok",
      MAIL: "250 ok",
      RCPT: "250 ok",
      DATA: "354 go on",
      ".": "250 ok",
    };
    const address = await addressOf(
      createTcpServer((socket) => {
        socket.write("220 mail\r\n");
        createInterface({ input: socket })
          .on("error", () => undefined)
          .on("line", (line) => {
            const [command = ""] = line.split(" ");
            received.push(command);
            if (command in answers) socket.write(`${answers[command]}\r\n`);
          });
      }),
    );
    const access = { server: `smtp://${login}${address}`, password, from: "a@example.org", to: ["b@example.org"] };
    return { failure: await failureOf(mailSender(access)), received };
  }

  it.each([
    ["ann@", "hunter2"],
    ["ann:hunter2@", undefined],
  ])("gets no password of the login %s", async (login, password) => {
    const { failure, received } = await sendAs(login, password);
    expect(received).toEqual(["EHLO", "STARTTLS"]);
    expect(failure).toContain("did not start TLS, so the password was not sent");
  });

  it("gets mail that needs no login", async () => {
    expect(await sendAs("")).toEqual({ failure: "undefined", received: expect.arrayContaining(["DATA"]) });
  });
});

describe.each([
  ["a webhook", webhookSender],
  ["Alertmanager", (access: WebAccess) => alertmanagerSender(access, systemClock, 60_000)],
])("the error of %s", (_, senderOf) => {
  async function failureWith(answer: (request: IncomingMessage) => string, login = "", token = "Zq7token") {
    const address = await addressOf(createServer((request, reply) => void reply.writeHead(404).end(answer(request))));
    return await failureOf(senderOf({ url: `http://${login}${address}/hooks/Zq7path%2Bmore?key=Zq7query`, token }));
  }

  it.each<[string, (request: IncomingMessage) => string]>([
    ["the address", ({ url }) => `Cannot POST ${url}`],
    ["the encoded address", ({ url = "" }) => encodeURIComponent(url)],
    ["a part of the path in capitals", () => "no channel ZQ7PATH+MORE"],
    ["a value of the query", () => '{"invalid":"Zq7query"}'],
    ["the start of the token", ({ headers }) => `${headers.authorization?.slice(7, 12)}… has expired`],
  ])("leaves out an answer with %s", async (_what, answer) => {
    const failure = await failureWith(answer);
    expect(failure).toContain("answered 404");
    expect(failure).not.toMatch(/Zq7/i);
  });

  it.each([
    ["ann:Zq7word@", undefined],
    ["", "Zq7\ntoken"],
  ])("contains no secret of a request that cannot be sent: %j, %j", async (login, token) => {
    const failure = await failureWith(() => "", login, token);
    expect(failure).toContain("could not be called");
    expect(failure).not.toMatch(/Zq7/i);
  });

  it("quotes an answer without secrets", async () => {
    expect(await failureWith(() => "the channel is archived")).toContain("answered 404: the channel is archived");
  });
});

it("a webhook gets the alarms as text too, in which a name is no mention", async () => {
  let body: unknown;
  const server = createServer((request, reply) => {
    void json(request).then((received) => {
      body = received;
      return reply.end();
    });
  });
  const alarm = {
    id: "a",
    kind: "vm-crashed",
    severity: "critical",
    title: "<!here> crashed",
    why: "",
    since: null,
  } as const;
  const sender = webhookSender({ url: `http://${await addressOf(server)}/` });
  await sender.send({ raised: [alarm], ended: [] }, new AbortController().signal);
  expect(body).toEqual({
    raised: [alarm],
    ended: [],
    text: expect.stringMatching(/^CRITICAL {2}&lt;!here&gt; crashed\n/),
  });
});
