import { existsSync } from "node:fs";
import { afterEach, describe, expect, it } from "vitest";
import * as fc from "fast-check";
import { hostName } from "@trunkline/model";
import { SshConnection } from "./ssh-connection.ts";
import { SshConnections } from "./ssh-connections.ts";
import { sshDestinationOf } from "./ssh-destination.ts";
import { sshShell } from "./ssh-shell.ts";
import { standInSsh } from "./stand-in-ssh.fixture.ts";
import type { StandInSsh } from "./stand-in-ssh.fixture.ts";

const never = new AbortController().signal;
const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

function connectionWith(ssh: StandInSsh, uri = "qemu+ssh://root@kvm1/system"): SshConnection {
  const destination = sshDestinationOf(uri);
  if (destination === undefined) throw new Error(`${uri} is not for ssh`);
  const connection = new SshConnection("kvm1", destination, ssh.program);
  undo.push(
    () => ssh.remove(),
    async () => await connection.close(),
  );
  return connection;
}

const run = async (connection: SshConnection, command: readonly string[]) =>
  await sshShell("kvm1", connection).run(command, { timeoutMs: 120_000, signal: never });

const logins = (ssh: StandInSsh): number => ssh.calls().filter((call) => call.includes("-M ")).length;

describe("the ssh connection to a host", () => {
  it("does not open after all connections were closed", async () => {
    const ssh = standInSsh("true");
    const earlier = connectionWith(ssh);
    await earlier.close();
    await expect(earlier.open(never)).rejects.toThrow(/closed/);
    const connections = new SshConnections(ssh.program);
    await connections.closeAll();
    const later = connections.of({ name: hostName("kvm1"), uri: "qemu+ssh://root@kvm1/system" });
    await expect(later?.open(never)).rejects.toThrow(/closed/);
  });

  it("is opened once for all callers, even if one of them aborts", async () => {
    const ssh = standInSsh("sleep 0.3");
    const connection = connectionWith(ssh);
    const earlyAbort = connection.open(AbortSignal.timeout(20));
    const others = Array.from({ length: 5 }, async () => await connection.open(never));
    await expect(earlyAbort).rejects.toThrow(/aborted/);
    await Promise.all(others);
    expect(logins(ssh)).toBe(1);
    expect((await run(connection, ["echo", "there"])).stdout).toBe("there\n");
    expect(ssh.calls()).toHaveLength(1);
  });

  it("uses the user, port and key of the URI, and never asks for a password", async () => {
    const ssh = standInSsh();
    await connectionWith(ssh, "qemu+ssh://admin@[fd00::2]:2222/system?keyfile=/k").open(never);
    expect(ssh.calls()[0]).toContain("-o BatchMode=yes -p 2222 -l admin -i /k -- fd00::2 sh -c");
  });

  it("works without a shared connection if ssh or its server refuses one", async () => {
    const ssh = standInSsh("", { shares: false });
    const connection = connectionWith(ssh);
    expect((await run(connection, ["echo", "there"])).stdout).toBe("there\n");
    expect(connection.options).toEqual([]);
    expect(await connection.forward("/run/libvirt/libvirt-sock", never)).toBeUndefined();
    expect(ssh.calls()).toHaveLength(1);
  });

  it("runs commands beside a slow one in a second shell", async () => {
    const ssh = standInSsh();
    const connection = connectionWith(ssh);
    const long = sshShell("kvm1", connection).run(["sleep", "5"], { timeoutMs: 2_000, signal: never });
    const longResult = long.catch((error: unknown) => error);
    await connection.open(never);
    expect((await run(connection, ["echo", "there"])).stdout).toBe("there\n");
    expect(ssh.calls()).toHaveLength(2);
    expect(ssh.calls()[1]).toContain(connection.options.join(" "));
    expect(await longResult).toMatchObject({ code: "host.unreachable", message: expect.stringContaining("sleep") });
  });

  it("runs any number of listening commands at once, and keeps their results apart", async () => {
    const ssh = standInSsh();
    const shell = sshShell("kvm1", connectionWith(ssh));
    const numbers = Array.from({ length: 12 }, (_, at) => at);
    // Each command ends only after all have started.
    const script = `echo >>"$0"; while [ "$(wc -l <"$0")" -lt 12 ]; do sleep 0.05; done; printf ' a\\\\%s\\n\\n' $1; echo b$1 >&2; exit $1`;
    const options = () => ({ timeoutMs: 60_000, signal: new AbortController().signal, listens: true });
    const command = ["timeout", "60", "sh", "-c", script, `${ssh.program}.started`];
    const results = await Promise.all(numbers.map(async (at) => await shell.run([...command, String(at)], options())));
    expect(results).toEqual(numbers.map((at) => ({ status: at, stdout: ` a\\${at}\n\n`, stderr: `b${at}\n` })));
    expect(ssh.calls()).toHaveLength(2);
  });

  it.each([
    [true, 2],
    [false, 4],
  ])("lets equal commands share a run that has not begun, if they only read: %s", async (onlyReads, runs) => {
    const connection = connectionWith(standInSsh());
    await run(connection, ["true"]);
    const options = { timeoutMs: 60_000, signal: never, onlyReads };
    const ask = async () => (await sshShell("kvm1", connection).run(["sh", "-c", "echo $$"], options)).stdout;
    expect(new Set(await Promise.all([ask(), ask(), ask(), ask()])).size).toBe(runs);
  });

  it("returns exit status, output and errors of a command separately", async () => {
    const connection = connectionWith(standInSsh());
    expect(await run(connection, ["sh", "-c", "echo out; printf bad >&2; exit 3"])).toEqual({
      status: 3,
      stdout: "out\n",
      stderr: "bad",
    });
    expect((await run(connection, ["exit", "4"])).status).toBe(4);
    expect((await run(connection, ["no-such-program"])).status).toBe(127);
    expect((await run(connection, ["cat"])).stdout).toBe("");
  });

  it("is opened again after a failure, with the same local sockets", async () => {
    const ssh = standInSsh();
    const connection = connectionWith(ssh);
    const local = await connection.forward("/run/openvswitch/db.sock", never);
    expect(await connection.forward("/run/openvswitch/db.sock", never)).toBe(local);
    connection.giveUp();
    await connection.open(never);
    expect(logins(ssh)).toBe(2);
    const forwards = ssh.calls().filter((call) => call.includes(`-O forward -L ${local}:/run/openvswitch/db.sock`));
    expect(forwards).toHaveLength(2);
  });

  it("ends a login that it has given up when it is closed, also if the host hangs", async () => {
    const connection = connectionWith(standInSsh());
    await connection.open(never);
    const [shell] = connection.shells;
    let hasEnded = false;
    void shell?.ended.then(() => (hasEnded = true));
    void shell?.run(["sleep", "5"]).catch(() => undefined);
    connection.giveUp();
    await connection.close();
    expect(hasEnded).toBe(true);
  });

  it("removes its socket when it is closed", async () => {
    const connection = connectionWith(standInSsh());
    await connection.open(never);
    const socket = connection.options[1] ?? "";
    expect(existsSync(socket)).toBe(true);
    await connection.close();
    expect(existsSync(socket)).toBe(false);
  });
});

it("passes any characters in a command unchanged", async () => {
  const connection = connectionWith(standInSsh());
  const word = fc.string({ unit: fc.constantFrom(...Array.from("a '\"\\$`*;&|<>(){}[]!#~\n\t=é")), maxLength: 12 });
  await fc.assert(
    fc.property(fc.array(word, { minLength: 1, maxLength: 3 }), async (words) => {
      const { stdout } = await run(connection, ["printf", "%s\\n.", ...words]);
      expect(stdout).toBe(words.map((text) => `${text}\n.`).join(""));
    }),
    { numRuns: 15 },
  );
});

describe("a failed ssh login", () => {
  const changed = [
    "@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @",
    "Host key for kvm1 has changed and you have requested strict checking.",
    "Host key verification failed.",
  ].join("\n");
  it.each([
    [changed, "its host key has changed", "ssh-keygen -l -F kvm1"],
    ["Host key verification failed.", "its host key is not known to ssh yet", "Log in once with: ssh root@kvm1"],
    ["root@kvm1: Permission denied (publickey,password).", "without asking for a password", "ssh-copy-id root@kvm1"],
    ["ssh: Could not resolve hostname kvm1: Name or service not known", "its name cannot be resolved", "IP address"],
    ["ssh: connect to host kvm1 port 22: Connection refused", "no ssh server runs", "systemctl start ssh"],
    ["ssh: connect to host kvm1 port 22: Connection timed out", "the host does not answer", "ssh root@kvm1"],
    ["Bad owner or permissions on /root/.ssh/config", "Bad owner or permissions", "ssh root@kvm1"],
  ])("reports the cause and the next step: %s", async (complaint, what, next) => {
    const connection = connectionWith(standInSsh(`cat >&2 <<'END'\n${complaint}\nEND\nexit 255`));
    const error: unknown = await connection.open(never).catch((cause: unknown) => cause);
    expect(error).toMatchObject({ code: "host.unreachable", message: expect.stringContaining(what) });
    expect(error).toMatchObject({ message: expect.stringMatching(/^kvm1 /), hint: expect.stringContaining(next) });
    // The hint never suggests to disable the check of host keys.
    expect(JSON.stringify(error)).not.toMatch(/StrictHostKeyChecking|ssh-keygen[^"]* -R|no_verify/);
  });
});
