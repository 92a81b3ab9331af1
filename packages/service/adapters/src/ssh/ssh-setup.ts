/**
 * Prepares the first ssh login to a host. ssh itself fetches the host's key, so that aliases, ports and jump hosts of
 * its configuration apply, which ssh-keyscan ignores.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { hostname, tmpdir, userInfo } from "node:os";
import { dirname, join } from "node:path";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { SshLoginTest } from "@trunkline/model";
import type { SshSetup } from "@trunkline/ports";
import { adapterLimits } from "../limits.ts";
import { lastLine } from "../shell/commands.ts";
import { sshDestinationOf } from "./ssh-destination.ts";
import type { SshDestination } from "./ssh-destination.ts";
import { loginProblemOf, sshFailure } from "./ssh-failure.ts";

/** ssh exits with this status if it fails itself. All others come from the command. */
const sshFailed = 255;

/** A shared connection of the user would hide a login that fails. */
const ownConnection = ["ControlPath=none", "ClearAllForwardings=yes", `ConnectTimeout=${adapterLimits.sshConnectS}`];

const publicKeyLine = /^(?:ssh|ecdsa|sk)-[\w@.-]+ [A-Za-z\d+/=]+(?: [^\p{Cc}]*)?$/u;

interface Ended {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface HostKey extends NonNullable<SshLoginTest["hostKey"]> {
  /** Line for the file known_hosts. */
  readonly line: string;
}

export class SshLogins implements SshSetup {
  readonly #program: string;

  constructor(program = "ssh") {
    this.#program = program;
  }

  async test(uri: string, signal: AbortSignal): Promise<SshLoginTest | null> {
    const destination = sshDestinationOf(uri);
    if (destination === undefined) return null;
    const state = await this.#stateOf(destination, signal);
    const { user, identityFiles } = await this.#settingsOf(destination, signal);
    const key = state === "unknown-host-key" ? await this.#hostKeyOf(destination, signal) : undefined;
    const hostKey = key === undefined ? null : { type: key.type, fingerprint: key.fingerprint };
    return { state, account: userInfo().username, user, publicKey: publicKeyOf(identityFiles), hostKey };
  }

  async trustHost(uri: string, fingerprint: string, signal: AbortSignal): Promise<void> {
    const destination = sshDestinationOf(uri);
    if (destination === undefined || (await this.#stateOf(destination, signal)) !== "unknown-host-key") return;
    const key = await this.#hostKeyOf(destination, signal);
    if (key.fingerprint !== fingerprint)
      throw new TrunklineError(
        "host.unreachable",
        `${destination.host} shows the host key ${key.fingerprint}, not the confirmed one`,
        { hint: "Check the address, and compare the fingerprint again." },
      );
    const { knownHostsFile: file } = await this.#settingsOf(destination, signal);
    inSshFolder(file, () => {
      const isLineOpen = existsSync(file) && /[^\n]$/.test(readFileSync(file, "utf8"));
      appendFileSync(file, `${isLineOpen ? "\n" : ""}${key.line}\n`, { mode: 0o600 });
    });
  }

  async createKey(uri: string, signal: AbortSignal): Promise<void> {
    const destination = sshDestinationOf(uri);
    if (destination === undefined) return;
    const { identityFiles } = await this.#settingsOf(destination, signal);
    if (publicKeyOf(identityFiles) !== null) return;
    const file = identityFiles.find((path) => path.endsWith("/id_ed25519"));
    if (file === undefined || existsSync(file))
      throw new TrunklineError("host.failed", `ssh uses the key ${file ?? identityFiles[0]}, which has no .pub file`, {
        hint: "On the controller, write the public key next to the private one: ssh-keygen -y -f KEY > KEY.pub",
      });
    inSshFolder(file, () => undefined);
    const words = ["-q", "-t", "ed25519", "-N", "", "-C", `trunkline@${hostname()}`, "-f", file];
    const { status, stderr } = await run("ssh-keygen", words, signal);
    if (status !== 0) throw notWritten(file, lastLine(stderr));
  }

  async #stateOf(destination: SshDestination, signal: AbortSignal): Promise<SshLoginTest["state"]> {
    const { status, stderr } = await this.#logIn(destination, [], signal);
    if (status !== sshFailed) return "works";
    const problem = loginProblemOf(stderr);
    if (problem === undefined) throw sshFailure(destination.host, destination, stderr);
    return problem;
  }

  /** Offers no key of its own to the host, which is not trusted yet. */
  async #hostKeyOf(destination: SshDestination, signal: AbortSignal): Promise<HostKey> {
    const folder = mkdtempSync(join(tmpdir(), "trunkline-"));
    try {
      const file = join(folder, "known_hosts");
      const settings = [
        `UserKnownHostsFile="${file}"`,
        "GlobalKnownHostsFile=/dev/null",
        "StrictHostKeyChecking=accept-new",
        "CheckHostIP=no",
        "PreferredAuthentications=none",
        "ForwardAgent=no",
      ];
      const { stderr } = await this.#logIn(destination, settings, signal);
      const [line = ""] = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
      const [, type, key] = line.split(" ");
      if (type === undefined || key === undefined) throw sshFailure(destination.host, destination, stderr);
      const digest = createHash("sha256").update(Buffer.from(key, "base64")).digest("base64");
      return { type, fingerprint: `SHA256:${digest.replace(/=+$/, "")}`, line };
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /** For each setting, ssh uses the first value. */
  async #logIn({ options, host }: SshDestination, settings: readonly string[], signal: AbortSignal): Promise<Ended> {
    const first = [...settings, ...ownConnection].flatMap((setting) => ["-o", setting]);
    return await run(this.#program, [...first, ...options, "--", host, "true"], signal);
  }

  async #settingsOf(destination: SshDestination, signal: AbortSignal) {
    const { options, host } = destination;
    const { status, stdout, stderr } = await run(this.#program, ["-G", ...options, "--", host], signal);
    if (status !== 0) throw sshFailure(host, destination, stderr);
    const valuesOf = (name: string): readonly string[] =>
      stdout.split("\n").flatMap((line) => (line.startsWith(`${name} `) ? [line.slice(name.length + 1)] : []));
    // ssh takes the home folder from the user database, not from HOME.
    const expanded = (path: string): string => path.replace(/^~(?=\/)/, () => userInfo().homedir);
    const [knownHosts = "~/.ssh/known_hosts"] = valuesOf("userknownhostsfile")[0]?.split(/ (?=[~/])/) ?? [];
    return {
      user: valuesOf("user")[0] ?? userInfo().username,
      identityFiles: valuesOf("identityfile").map(expanded),
      knownHostsFile: expanded(knownHosts),
    };
  }
}

function publicKeyOf(identityFiles: readonly string[]): string | null {
  const lines = identityFiles
    .filter((file) => existsSync(`${file}.pub`))
    .map((file) => readFileSync(`${file}.pub`, "utf8").trim())
    .filter((line) => publicKeyLine.test(line));
  return lines.find((line) => line.startsWith("ssh-ed25519 ")) ?? lines[0] ?? null;
}

function inSshFolder(file: string, write: () => void): void {
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    write();
  } catch (error) {
    throw notWritten(file, messageOf(error));
  }
}

const notWritten = (file: string, why: string): TrunklineError =>
  new TrunklineError("host.failed", `the controller cannot write ${file}: ${why}`, {
    hint: `Let the account ${userInfo().username} write to this folder, or set up its ssh login yourself.`,
  });

async function run(program: string, words: readonly string[], signal: AbortSignal): Promise<Ended> {
  return await new Promise((resolve, reject) => {
    const child = execFile(program, words, { signal, timeout: adapterLimits.sshLoginMs }, (error, stdout, stderr) => {
      if (signal.aborted) reject(error ?? new Error("the request was cancelled"));
      else if (error === null) resolve({ status: 0, stdout, stderr });
      else if (typeof error.code === "number" && error.killed !== true) resolve({ status: error.code, stdout, stderr });
      else
        resolve({ status: sshFailed, stdout, stderr: error.killed === true ? "the login timed out" : error.message });
    });
    child.stdin?.end();
  });
}
