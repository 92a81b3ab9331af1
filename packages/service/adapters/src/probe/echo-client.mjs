/**
 * Measures interruptions of a TCP echo session with a VM. Runs as a separate program, because the client can be in
 * another network namespace or on another machine. Needs only Node.
 *
 * usage: node echo-client.mjs ADDRESS PORT INTERVAL_MS [LAST_WORDS_MS]
 *
 * stdin, one command per line: `reset` (clear the longest gap), `mark N` (report the next echo of a byte sent after
 * now), `every MS` (change the interval), `stop` (wait for outstanding echoes, report, exit)
 *
 * stdout: {"kind":"up"}, {"kind":"marked","mark":N}, {"kind":"figures",…} every 100 ms, {"kind":"end",…}
 *
 * A gap is the time between two echoes minus the sending interval. `silentMs` is the current gap, 0 without outstanding
 * echoes.
 *
 * A numbered datagram goes to the same port with each message. `lost` counts those without an answer, from the first
 * answered one on. It is absent if the VM answers none. Only a later answer shows that a datagram is lost rather than
 * late, so datagrams continue after `stop` until the answers have caught up.
 */
import dgram from "node:dgram";
import net from "node:net";
import { createInterface } from "node:readline";
import { performance } from "node:perf_hooks";

const [address = "", port = "7", interval = "5", lastWords = "4000"] = process.argv.slice(2);
let intervalMs = Number(interval);
const reportMs = 100;
/** Maximum number of outstanding bytes, so that a silent guest cannot fill the buffer. */
const windowBytes = 64 * 1024;
/** A VM that answers none of so many datagrams gets no more. */
const unansweredDatagrams = 100;
const lastWordsMs = Number(lastWords);

let sent = 0;
let echoed = 0;
let wrong = 0;
let number = 0;
let longestGapMs = 0;
let lastEchoAt = 0;
let broken = null;
let isUp = false;
let isStopping = false;
let expected = Buffer.alloc(0);
const marks = [];
let [oldest, newest] = [Infinity, 0];
let lastBeforeStop = 0;
const answered = new Set();

const say = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);
const figures = (kind) => {
  const silentMs = silenceUntilNow();
  const lost = newest === 0 ? undefined : Math.max(newest, lastBeforeStop) - oldest + 1 - answered.size;
  return { kind, lost, longestGapMs: Math.max(longestGapMs, silentMs), silentMs, sent, echoed, wrong, broken };
};

const socket = net.connect({ host: address, port: Number(port) });
socket.setNoDelay(true);
socket.on("connect", tick);
socket.on("data", (data) => {
  const now = performance.now();
  for (const [index, byte] of data.entries()) if (byte !== expected[index]) wrong += 1;
  expected = expected.subarray(Math.min(data.length, expected.length));
  echoed += data.length;
  if (isUp) longestGapMs = Math.max(longestGapMs, now - lastEchoAt - intervalMs);
  lastEchoAt = now;
  if (!isUp) {
    isUp = true;
    say({ kind: "up" });
  }
  while (marks.length > 0 && marks[0].from <= echoed) say({ kind: "marked", mark: marks.shift().mark });
});
socket.on("error", (error) => end(error.message));
socket.on("close", () => end("the peer closed the session"));

const datagrams = dgram.createSocket(net.isIPv6(address) ? "udp6" : "udp4").on("error", () => undefined);
datagrams.on("message", (data) => {
  const echo = Number(data.toString());
  if (!Number.isInteger(echo) || echo < 1 || echo > number) return;
  [oldest, newest] = [Math.min(oldest, echo), Math.max(newest, echo)];
  answered.add(echo);
});

let sender = setInterval(tick, intervalMs);
const reporter = setInterval(() => say(figures("figures")), reportMs);

createInterface({ input: process.stdin }).on("line", command).on("close", stop);

function tick() {
  if (broken !== null || isStopping || socket.connecting || sent - echoed > windowBytes) return;
  const message = nextMessage();
  expected = Buffer.concat([expected, message]);
  sent += message.length;
  socket.write(message);
  if (newest > 0 || number <= unansweredDatagrams) sendDatagram(message);
}

function nextMessage() {
  number += 1;
  return Buffer.from(`${String(number).padStart(9, "0")}\n`);
}

function sendDatagram(message) {
  datagrams.send(message, Number(port), address, () => undefined);
}

function command(line) {
  if (line === "reset") {
    longestGapMs = 0;
    lastEchoAt = Math.max(lastEchoAt, performance.now() - intervalMs);
  } else if (line.startsWith("mark ")) marks.push({ mark: Number(line.slice(5)), from: sent + 1 });
  else if (line.startsWith("every ")) sendEvery(Number(line.slice(6)));
  else if (line === "stop") stop();
}

/** Prevents a shorter interval from reporting a gap that did not exist before. */
function sendEvery(newMs) {
  if (isStopping || newMs === intervalMs) return;
  const now = performance.now();
  if (now - lastEchoAt <= intervalMs) lastEchoAt = Math.max(lastEchoAt, now - newMs);
  intervalMs = newMs;
  clearInterval(sender);
  sender = setInterval(tick, intervalMs);
  tick();
}

function stop() {
  if (isStopping) return;
  isStopping = true;
  clearInterval(sender);
  const giveUpAt = performance.now() + lastWordsMs;
  const last = number;
  const waiter = setInterval(() => {
    const areDatagramsDue = newest > 0 && newest < last;
    if ((echoed < sent || areDatagramsDue) && broken === null && performance.now() < giveUpAt) {
      if (areDatagramsDue) sendDatagram(nextMessage());
      return;
    }
    lastBeforeStop = last;
    clearInterval(waiter);
    clearInterval(reporter);
    say(figures("end"));
    socket.destroy();
    datagrams.close();
    process.stdin.destroy();
  }, intervalMs);
}

function end(reason) {
  if (isStopping || broken !== null) return;
  broken = reason;
}

/** A broken session stays silent. Without outstanding bytes there is no silence. */
function silenceUntilNow() {
  if (!isUp || (broken === null && echoed >= sent)) return 0;
  return Math.max(0, performance.now() - lastEchoAt - intervalMs);
}
