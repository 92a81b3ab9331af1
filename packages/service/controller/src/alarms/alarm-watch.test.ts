/** Sends alarms to a mail server, a webhook and an Alertmanager, all on the loopback interface. */
import { createServer } from "node:http";
import { createServer as createMailServer } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { networkInterfaces } from "node:os";
import { liveAlarmSenders, systemClock } from "@trunkline/adapters";
import type { Alarm } from "@trunkline/model";
import { openStore } from "@trunkline/store";
import { afterEach, expect, it } from "vitest";
import { parseConfig } from "../../../config/src/read-config.ts";
import { AlarmWatch } from "./alarm-watch.ts";

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

async function listening(server: Server, address = "127.0.0.1"): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  undo.push(() => new Promise((resolve) => server.close(resolve)));
  return (server.address() as AddressInfo).port;
}

/** The part of SMTP (RFC 5321) that is needed to receive a mail. @returns the port and the received mails. */
async function mailServer(address?: string): Promise<{ readonly port: number; readonly mails: readonly string[] }> {
  const mails: string[] = [];
  const server = createMailServer((socket) => {
    let [text, isData] = ["", false];
    socket.write("220 here\r\n");
    socket.on("error", () => undefined);
    socket.on("data", (chunk) => {
      text += chunk.toString("utf8");
      for (let end = text.indexOf("\r\n"); end >= 0; end = text.indexOf("\r\n")) {
        if (isData) {
          const last = text.indexOf("\r\n.\r\n");
          if (last < 0) return;
          mails.push(text.slice(0, last));
          [text, isData] = [text.slice(last + 5), false];
          socket.write("250 taken\r\n");
          continue;
        }
        const line = text.slice(0, end);
        text = text.slice(end + 2);
        isData = line === "DATA";
        socket.write(isData ? "354 go on\r\n" : line === "QUIT" ? "221 bye\r\n" : "250 fine\r\n");
      }
    });
  });
  return { port: await listening(server, address), mails };
}

/** @param statuses HTTP status of each answer in order. All further answers have the status 200. */
async function webServer(
  statuses: number[] = [],
): Promise<{ readonly port: number; readonly bodies: readonly string[] }> {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk: Buffer) => (body += chunk.toString("utf8")));
    request.on("end", () => {
      const status = statuses.shift() ?? 200;
      if (status === 200) bodies.push(`${request.url} ${body}`);
      response.writeHead(status).end(status === 200 ? "" : "not now");
    });
  });
  return { port: await listening(server), bodies };
}

const silent: Alarm = {
  id: "host-silent:kvm1",
  kind: "host-silent",
  severity: "critical",
  title: "kvm1 does not answer\r\nBcc: everybody@example.org",
  why: "no route",
  since: null,
};

async function watched(
  config: string,
  alarms: readonly Alarm[],
  isFull: () => boolean = () => false,
): Promise<{ readonly watch: AlarmWatch; readonly warnings: string[] }> {
  const store = await openStore({ path: ":memory:", clock: systemClock });
  undo.push(async () => await store.close());
  const { alarms: settings } = parseConfig(config, "trunkline.yaml");
  const warnings: string[] = [];
  const watch = new AlarmWatch({
    list: { list: async () => alarms },
    store: {
      alarms: async () => await store.intents.alarms(),
      putAlarm: async (record) => {
        if (isFull()) throw new Error("database or disk is full");
        await store.intents.putAlarm(record);
      },
      removeAlarm: async (id) => await store.intents.removeAlarm(id),
    },
    clock: systemClock,
    log: { warn: (text) => warnings.push(text) },
    sending: { ...settings, senders: liveAlarmSenders(settings, systemClock, undefined)() },
  });
  return { watch, warnings };
}

it("an alarm is sent once by mail and by webhook, and a line break in its title adds no mail header", async () => {
  const [mail, hook, manager] = [await mailServer(), await webServer(), await webServer()];
  const { watch, warnings } = await watched(
    `alarms:
  holdMs: 0
  mail: { server: "smtp://127.0.0.1:${mail.port}", from: trunkline@example.org, to: [ops@example.org] }
  webhook: { url: "http://127.0.0.1:${hook.port}/alarms" }
  alertmanager: { url: "http://127.0.0.1:${manager.port}/" }`,
    [silent],
  );
  await watch.observe();
  await watch.observe();
  expect(warnings).toEqual([]);
  expect(mail.mails).toHaveLength(1);
  expect(mail.mails[0]).toContain("Subject: Trunkline: critical: kvm1 does not answer");
  expect(mail.mails[0]).not.toMatch(/^Bcc:/m);
  expect(hook.bodies).toHaveLength(1);
  expect(hook.bodies[0]).toContain('/alarms {"raised":[{"id":"host-silent:kvm1"');
  // Alertmanager treats alarms as ended if they are not sent again, so they are sent each time.
  expect(manager.bodies).toHaveLength(2);
  expect(manager.bodies[0]).toContain(
    '/api/v2/alerts [{"labels":{"alertname":"trunkline-host-silent","severity":"critical"',
  );
});

const hasIpv6 = Object.values(networkInterfaces()).some(
  (own) => own?.some(({ address }) => address === "::1") === true,
);

it.skipIf(!hasIpv6)("alarms can be mailed through a server with an IPv6 address", async () => {
  const mail = await mailServer("::1");
  const server = `smtp://[::1]:${mail.port}`;
  const { watch, warnings } = await watched(
    `alarms: { holdMs: 0, mail: { server: "${server}", from: a@example.org, to: [b@example.org] } }`,
    [silent],
  );
  await watch.observe();
  expect([warnings, mail.mails.length]).toEqual([[], 1]);
});

it("no alert for Alertmanager starts in the future, even if the start of the alarm is unknown or in the future", async () => {
  const manager = await webServer();
  const since = "2020-01-02T03:04:05.000Z";
  const future = new Date(Date.now() + 86_400_000).toISOString();
  const { watch } = await watched(`alarms: { holdMs: 0, alertmanager: { url: "http://127.0.0.1:${manager.port}" } }`, [
    silent,
    { ...silent, id: "host-silent:kvm2", since },
    { ...silent, id: "host-silent:kvm3", since: future },
  ]);
  await watch.observe();
  const alerts = JSON.parse(manager.bodies[0]?.replace("/api/v2/alerts ", "") ?? "[]") as readonly {
    readonly startsAt: string;
    readonly endsAt: string;
  }[];
  expect(alerts.map(({ startsAt }) => Date.parse(startsAt) <= Date.now())).toEqual([true, true, true]);
  expect(alerts[1]?.startsAt).toBe(since);
});

it("an alarm is sent again if the webhook rejected it, and a test of the webhook returns the error", async () => {
  const hook = await webServer([503, 503]);
  const { watch, warnings } = await watched(
    `alarms: { holdMs: 0, webhook: { url: "http://127.0.0.1:${hook.port}" } }`,
    [silent],
  );
  expect(await watch.test()).toEqual([{ name: "webhook", problem: expect.stringContaining("answered 503: not now") }]);
  await watch.observe();
  expect(warnings).toEqual([expect.stringContaining("trying again later")]);
  await watch.observe();
  expect(hook.bodies).toHaveLength(1);
  expect(await watch.test()).toEqual([{ name: "webhook", problem: null }]);
});

it("an alarm is sent exactly once, even if the store is too full to record it", async () => {
  const hook = await webServer();
  let isFull = true;
  const config = `alarms: { holdMs: 0, webhook: { url: "http://127.0.0.1:${hook.port}" } }`;
  const { watch } = await watched(config, [silent], () => isFull);
  await expect(watch.observe()).rejects.toThrow("full");
  await expect(watch.observe()).rejects.toThrow("full");
  isFull = false;
  await watch.observe();
  await watch.observe();
  expect(hook.bodies).toHaveLength(1);
});

it("a person can acknowledge a current alarm, but no other", async () => {
  const { watch } = await watched("alarms: {}", [silent]);
  const signal = AbortSignal.timeout(10_000);
  expect((await watch.acknowledge(silent.id, "ann", "a new fan", signal)).acknowledged).toMatchObject({
    by: "ann",
    comment: "a new fan",
  });
  expect((await watch.list(signal))[0]?.acknowledged?.by).toBe("ann");
  await expect(watch.acknowledge("host-silent:kvm9", "ann", "", signal)).rejects.toMatchObject({
    code: "alarm.unknown",
  });
});
