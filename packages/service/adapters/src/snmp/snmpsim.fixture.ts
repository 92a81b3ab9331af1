/** Debian's snmpsim on a loopback port. Each recording is a switch. Its name is the community and the v3 context. */
import { spawn, spawnSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { SnmpAccess } from "@trunkline/model";
import { scalars } from "./columns.ts";
import { openSession } from "./session.ts";

export interface SwitchSimulator {
  readonly port: number;
  readonly byCommunity: (name: string) => SnmpAccess;
  readonly byUser: (name: string) => SnmpAccess;
  readonly stop: () => Promise<void>;
  readonly start: () => Promise<void>;
  readonly remove: () => Promise<void>;
}

export const isInstalled = spawnSync("snmpsimd", ["--help"]).error === undefined;

const user = {
  version: "3",
  user: "reader",
  authentication: { protocol: "sha", passphrase: "authentic1" },
  privacy: { protocol: "aes", passphrase: "secretive1" },
} as const;

/** snmpsim reads all recordings before it answers. */
const startTimeoutMs = 60_000;
const pollMs = 500;

export async function simulateSwitches(recordings: Readonly<Record<string, string>>): Promise<SwitchSimulator> {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-snmpsim-"));
  chmodSync(folder, 0o755);
  const [data, cache] = [join(folder, "data"), join(folder, "cache")];
  mkdirSync(data);
  mkdirSync(cache);
  chmodSync(cache, 0o777);
  const names = Object.keys(recordings);
  for (const name of names) writeFileSync(join(data, `${name}.snmprec`), recordings[name] ?? "", "latin1");
  const port = await freePort();
  const access = (login: SnmpAccess["login"]): SnmpAccess => ({ address: "127.0.0.1", port, login });
  const byCommunity = (name: string): SnmpAccess => access({ version: "2c", community: name });
  let end: () => Promise<void> = async () => await Promise.resolve();

  const start = async (): Promise<void> => {
    const child = spawn(
      "snmpsimd",
      [
        `--data-dir=${data}`,
        `--cache-dir=${cache}`,
        `--agent-udpv4-endpoint=127.0.0.1:${port}`,
        "--process-user=nobody",
        "--process-group=nogroup",
        `--v3-user=${user.user}`,
        `--v3-auth-key=${user.authentication.passphrase}`,
        "--v3-auth-proto=SHA",
        `--v3-priv-key=${user.privacy.passphrase}`,
        "--v3-priv-proto=AES",
      ],
      { stdio: "ignore" },
    );
    const closed = once(child, "close");
    end = async () => {
      child.kill("SIGTERM");
      await closed;
    };
    for (let waited = 0; waited < startTimeoutMs; waited += pollMs) {
      const session = await openSession(byCommunity(names[0] ?? ""), { timeoutMs: pollMs });
      const answer = await session.get(scalars.sysObjectID, new AbortController().signal);
      session.close();
      if (answer.kind === "objects") return;
      if (child.exitCode !== null) throw new Error(`snmpsimd ended at once, with ${child.exitCode}`);
      await sleep(pollMs);
    }
    throw new Error("snmpsimd does not answer");
  };
  await start();
  return {
    port,
    byCommunity,
    byUser: (name) => access({ ...user, context: name }),
    start,
    stop: async () => {
      await end();
    },
    remove: async () => {
      await end();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function freePort(): Promise<number> {
  const socket = createSocket("udp4");
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  const { port } = socket.address();
  socket.close();
  await once(socket, "close");
  return port;
}
