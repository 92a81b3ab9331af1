/** Tests the ssh transport with a script that replaces ssh, checks its arguments and connects to a local socket. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { connect } from "../connect.ts";
import { LibvirtError } from "../errors.ts";
import { startFakeLibvirt } from "../testing/fake-libvirt.ts";
import type { FakeScript } from "../testing/fake-libvirt.ts";
import { sshArguments } from "./ssh.ts";
import { parseLibvirtUri } from "./uri.ts";

const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

/**
 * Creates a folder with the programs of the remote host. `ssh` runs its last argument there with a shell, as sshd does.
 */
function remotePrograms(programs: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), "libvirt-ssh-"));
  undo.push(() => rmSync(folder, { recursive: true, force: true }));
  const ssh = `#!/bin/sh\nprintf '%s\\n' "$@" >> ${folder}/arguments\nfor last; do :; done\nPATH=${folder}:/usr/bin:/bin exec sh -c "$last"\n`;
  for (const [name, text] of Object.entries({ ssh, ...programs })) {
    writeFileSync(join(folder, name), text);
    chmodSync(join(folder, name), 0o755);
  }
  return folder;
}

/** Replaces netcat with a Node.js script. */
function relay(path: string): string {
  const code = `const s=require("net").connect(${JSON.stringify(path)});s.pipe(process.stdout);process.stdin.pipe(s);s.on("close",()=>process.exit(0))`;
  return `#!/bin/sh\necho "$0 $@" >> "$(dirname "$0")/programs"\nexec ${process.execPath} -e '${code}'\n`;
}

async function peerWith(script: FakeScript = {}): Promise<string> {
  const peer = await startFakeLibvirt({ connectGetHostname: (call) => call.reply({ hostname: "far" }), ...script });
  undo.push(peer.stop);
  return peer.path;
}

async function errorOf(work: Promise<unknown>): Promise<LibvirtError> {
  const outcome: unknown = await work.then(
    () => undefined,
    (error: unknown) => error,
  );
  if (outcome instanceof LibvirtError) return outcome;
  throw new Error(`not a LibvirtError: ${String(outcome)}`);
}

test("a session uses virt-ssh-helper and ends its processes", async () => {
  const folder = remotePrograms({ "virt-ssh-helper": relay(await peerWith()) });
  const connection = await connect("qemu+ssh://root@h1:2222/system?keyfile=/k", {
    ssh: { command: join(folder, "ssh") },
    readOnly: true,
  });
  const calls = Array.from({ length: 50 }, () => connection.call("connectGetHostname", {}));
  expect(new Set((await Promise.all(calls)).map(({ hostname }) => hostname))).toEqual(new Set(["far"]));
  await connection.close();
  expect((await connection.closed).code).toBe("libvirt.closed");
  const sshArgs = readFileSync(join(folder, "arguments"), "utf8").split("\n");
  expect(sshArgs.slice(0, 12)).toEqual([
    "-T",
    "-e",
    "none",
    "-o",
    "BatchMode=yes",
    "-p",
    "2222",
    "-l",
    "root",
    "-i",
    "/k",
    "--",
  ]);
  expect(sshArgs[12]).toBe("h1");
  expect(readFileSync(join(folder, "programs"), "utf8")).toContain("virt-ssh-helper -r qemu:///system");
});

test("large replies arrive completely, and the connection ends with the peer", async () => {
  const xml = "x".repeat(3_000_000);
  const path = await peerWith({
    connectGetCapabilities: (call) => call.reply({ xml }),
    connectGetType: (call) => call.socket.destroy(),
  });
  const folder = remotePrograms({ "virt-ssh-helper": relay(path) });
  const connection = await connect("qemu+ssh://h1/system", { ssh: { command: join(folder, "ssh") } });
  expect((await connection.call("connectGetCapabilities", {})).xml.length).toBe(xml.length);
  expect((await errorOf(connection.call("connectGetType", {}))).code).toBe("libvirt.closed");
});

test.each([
  [
    "with a netcat whose option -q requires a value",
    "#!/bin/sh\nif [ \"$1\" = -q ] && [ $# = 1 ]; then echo 'option requires an argument' >&2; exit 1; fi\n",
    "nc -q0 -U /s",
  ],
  [
    "with a netcat without option -q",
    "#!/bin/sh\nif [ \"$1\" = -q ]; then echo 'invalid option' >&2; exit 1; fi\n",
    "nc -U /s",
  ],
])("uses netcat to reach a given socket, %s", async (_name, head, expected) => {
  const path = await peerWith();
  const folder = remotePrograms({ nc: head + relay(path).replace("#!/bin/sh\n", "") });
  const connection = await connect("qemu+ssh://h1/system?socket=/s", { ssh: { command: join(folder, "ssh") } });
  expect(await connection.call("connectGetHostname", {})).toEqual({ hostname: "far" });
  await connection.close();
  expect(readFileSync(join(folder, "programs"), "utf8")).toContain(expected);
});

test.each([
  ["both", ["libvirt-sock", "virtqemud-sock"], "", "libvirt-sock"],
  ["only the monolithic daemon", ["libvirt-sock"], "", "libvirt-sock"],
  ["only the modular daemon", ["virtqemud-sock"], "", "virtqemud-sock"],
  [
    "both daemons, and the URI requests the modular one",
    ["libvirt-sock", "virtqemud-sock"],
    "&mode=direct",
    "virtqemud-sock",
  ],
  ["no daemon", [], "", "virtqemud-sock"],
])(
  "netcat connects to the socket of the running daemon if virt-ssh-helper is missing: %s",
  async (_name, existing, parameters, expected) => {
    const folder = mkdtempSync(join(tmpdir(), "libvirt-sockets-"));
    undo.push(() => rmSync(folder, { recursive: true, force: true }));
    mkdirSync(join(folder, "libvirt"));
    for (const name of existing) {
      const server = createServer().listen(join(folder, "libvirt", name));
      undo.push(() => void server.close());
      await once(server, "listening");
    }
    const programs = remotePrograms({ nc: '#!/bin/sh\n[ $# = 1 ] || echo "$@"\n' });
    const uri = parseLibvirtUri(`qemu+ssh://h1/session?proxy=netcat${parameters}`);
    const env = { XDG_RUNTIME_DIR: folder, PATH: `${programs}:/usr/bin:/bin` };
    const output = execFileSync("sh", ["-c", sshArguments(uri, false).at(-1) ?? ""], { env, encoding: "utf8" });
    expect(output).toBe(`-U ${join(folder, "libvirt", expected)}\n`);
  },
);

test("the system's sockets are in /run/libvirt", () => {
  const script = sshArguments(parseLibvirtUri("qemu+ssh://h1/system?proxy=netcat"), true).at(-1);
  expect(script).toContain("d=/run/libvirt;");
  expect(script).toContain("libvirt-sock-ro");
});

test("errors contain the output of ssh, and a refused login is an authentication error", async () => {
  const denied = remotePrograms({ ssh: "#!/bin/sh\necho 'root@h1: Permission denied (publickey).' >&2\nexit 255\n" });
  const error = await errorOf(connect("qemu+ssh://h1/system", { ssh: { command: join(denied, "ssh") } }));
  expect(error.code).toBe("libvirt.auth");
  expect(error.message).toContain("Permission denied (publickey)");
  const unknown = remotePrograms({ ssh: "#!/bin/sh\necho 'Could not resolve hostname h1' >&2\nexit 255\n" });
  const lost = await errorOf(connect("qemu+ssh://h1/system", { ssh: { command: join(unknown, "ssh") } }));
  expect(lost.code).toBe("libvirt.transport");
  expect(lost.message).toContain("status 255: Could not resolve hostname h1");
});

test("reports a missing ssh and one that hangs", async () => {
  expect((await errorOf(connect("qemu+ssh://h1/system", { ssh: { command: "/nonexistent/ssh" } }))).code).toBe(
    "libvirt.transport",
  );
  const hanging = remotePrograms({ ssh: "#!/bin/sh\nexec sleep 600\n" });
  const attempt = connect("qemu+ssh://h1/system", { ssh: { command: join(hanging, "ssh") }, connectTimeoutMs: 100 });
  expect((await errorOf(attempt)).code).toBe("libvirt.timeout");
});

test("URIs cannot inject shell code or ssh options", async () => {
  const uri = parseLibvirtUri("qemu+ssh://-oProxyCommand=x/system?socket=/a'%3Btouch /b&netcat=n'c");
  const sshArgs = sshArguments(uri, false);
  expect(sshArgs.indexOf("-oProxyCommand=x")).toBe(sshArgs.indexOf("--") + 1);
  const folder = remotePrograms({ touch: `#!/bin/sh\necho ran >> "$(dirname "$0")/programs"\n` });
  await errorOf(
    connect("qemu+ssh://h1/system?socket=/a'%3Btouch%20/b%20%23", { ssh: { command: join(folder, "ssh") } }),
  );
  expect(() => readFileSync(join(folder, "programs"))).toThrow("ENOENT");
});

/** Starts a program that dials ssh. The program has its own process group, like a command at a terminal. */
async function dialingProgram(folder: string, code: string) {
  const script = `
    import { dialSsh } from ${JSON.stringify(new URL("ssh.ts", import.meta.url).href)};
    import { parseLibvirtUri } from ${JSON.stringify(new URL("uri.ts", import.meta.url).href)};
    const ssh = dialSsh(parseLibvirtUri("qemu+ssh://h1/system"), { command: ${JSON.stringify(join(folder, "ssh"))} }, false);
    ssh.once("data", () => console.log("ready"));
    ${code}`;
  const program = spawn(process.execPath, ["--conditions=source", "--input-type=module", "-e", script], {
    detached: true,
  });
  undo.push(() => void program.kill("SIGKILL"));
  await once(program.stdout, "data");
  const { pid } = program;
  if (pid === undefined) throw new Error("the program did not start");
  return { exited: once(program, "exit"), pressCtrlC: () => process.kill(-pid, "SIGINT") };
}

test("the connection survives a Ctrl-C that the program handles", async () => {
  const folder = remotePrograms({ ssh: "#!/bin/sh\necho hello\nexec cat\n" });
  const { exited, pressCtrlC } = await dialingProgram(
    folder,
    `process.exitCode = 1;
    process.on("SIGINT", () => ssh.once("data", () => process.exit(0)).write("echo"));`,
  );
  pressCtrlC();
  expect(await exited).toEqual([0, null]);
});

test("an ssh that hangs ends when a signal kills the program", async () => {
  const folder = remotePrograms({
    ssh: `#!/bin/sh\ntrap 'kill $!; : > "$0.ended"; exit' INT TERM\nsleep 20 &\necho hello\nwait\n`,
  });
  const { exited, pressCtrlC } = await dialingProgram(folder, "");
  pressCtrlC();
  expect(await exited).toEqual([null, "SIGINT"]);
  await expect.poll(() => existsSync(join(folder, "ssh.ended")), { timeout: 10_000 }).toBe(true);
});
