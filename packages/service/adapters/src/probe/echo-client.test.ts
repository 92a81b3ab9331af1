import { spawn } from "node:child_process";
import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

interface End {
  readonly kind: string;
  readonly longestGapMs: number;
  readonly silentMs: number;
  readonly lost?: number;
}

const program = fileURLToPath(new URL("echo-client.mjs", import.meta.url));

/** Runs the client with an echo service that may stop answering. @returns the client's last report. */
async function endOfSession(echoes: boolean, command?: string): Promise<End> {
  let isSilent = false;
  const server = net.createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", (data) => {
      if (!isSilent) socket.write(data);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const client = spawn(process.execPath, [program, "127.0.0.1", String(port), "5", "100"]);
  try {
    const lines: End[] = [];
    for await (const line of createInterface({ input: client.stdout })) {
      const report = JSON.parse(line) as End;
      lines.push(report);
      if (report.kind === "up") {
        isSilent = !echoes;
        if (command !== undefined) setTimeout(() => client.stdin.write(`${command}\n`), 75);
        setTimeout(() => client.stdin.write("stop\n"), 150);
      }
    }
    return lines.at(-1) as End;
  } finally {
    client.kill();
    server.close();
  }
}

it("counts a silence that lasts until the end of the measurement", async () => {
  const { kind, silentMs, longestGapMs } = await endOfSession(false);
  expect(kind).toBe("end");
  // 150 ms until the stop command, then 100 ms for the last answers. Timers may fire slightly early.
  expect(silentMs).toBeGreaterThan(200);
  expect(longestGapMs).toBeGreaterThanOrEqual(silentMs);
});

it("continues to count a silence after a change of the interval", async () => {
  // Without the 75 ms before this command, the result would be below 190 ms.
  expect((await endOfSession(false, "every 20")).silentMs).toBeGreaterThan(190);
});

it("reports no silence if the last byte was answered", async () => {
  expect(await endOfSession(true)).toMatchObject({ kind: "end", silentMs: 0 });
});

it("counts datagrams that are lost right before the end, although TCP has all its answers", async () => {
  const server = net.createServer((socket) => socket.on("error", () => undefined).pipe(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const datagrams = dgram.createSocket("udp4").bind(port, "127.0.0.1");
  await once(datagrams, "listening");
  const client = spawn(process.execPath, [program, "127.0.0.1", String(port), "5", "60000"]);
  const dropped = { first: 11, last: 40 };
  datagrams.on("message", (message, from) => {
    const number = Number(message.toString());
    if (number === dropped.first) client.stdin.write("stop\n");
    if (number < dropped.first || number > dropped.last) datagrams.send(message, from.port, from.address);
  });
  try {
    const lines: End[] = [];
    for await (const line of createInterface({ input: client.stdout })) lines.push(JSON.parse(line) as End);
    expect(lines.at(-1)).toMatchObject({ kind: "end", lost: 30 });
  } finally {
    client.kill();
    datagrams.close();
    server.close();
  }
});
