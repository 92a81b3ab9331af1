import { setMaxListeners } from "node:events";
import { afterEach, describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { DeclaredShells } from "./declared-shells.ts";
import { standInSsh } from "./stand-in-ssh.fixture.ts";
import type { StandInSsh } from "./stand-in-ssh.fixture.ts";

const options = { timeoutMs: 10_000, signal: new AbortController().signal };
setMaxListeners(100, options.signal);
const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

/** What ssh prints when sshd drops the connection because of `MaxStartups`. */
const drop = "echo 'kex_exchange_identification: Connection closed by remote host' >&2; exit 255";

function shellsWith(ssh: StandInSsh): DeclaredShells {
  const shells = new DeclaredShells();
  undo.push(
    () => ssh.remove(),
    async () => await shells.closeAll(),
  );
  return shells;
}

async function runSeveral(shells: DeclaredShells, command: readonly string[], count: number) {
  const runOne = async (_: unknown, index: number) =>
    await shells.of(hostName("kvm1"), command).run(["printf", "%s", String(index)], options);
  return await Promise.all(Array.from({ length: count }, runOne));
}

const numbers = (count: number) => Array.from({ length: count }, (_, index) => String(index));

describe("a host command in the inventory that starts with ssh", () => {
  it("logs in once for concurrent commands", async () => {
    const ssh = standInSsh();
    const answers = await runSeveral(shellsWith(ssh), [ssh.program, "-o", "BatchMode=yes", "--", "kvm1"], 20);
    expect(answers.map(({ stdout }) => stdout)).toEqual(numbers(20));
    expect(ssh.calls().filter((call) => call.includes("-M "))).toHaveLength(1);
  });

  it("repeats a dropped login, but runs no command twice", async () => {
    const ssh = standInSsh(`[ $(wc -l < "$(dirname "$0")/calls") -gt 2 ] || { ${drop}; }`);
    const answers = await runSeveral(shellsWith(ssh), [ssh.program, "--", "kvm1"], 3);
    expect(answers.map(({ stdout }) => stdout)).toEqual(numbers(3));
    expect(ssh.calls()).toHaveLength(3);
  });

  it("runs each command with the prefix after the host name", async () => {
    const ssh = standInSsh();
    const shell = shellsWith(ssh).of(hostName("kvm1"), [ssh.program, "--", "kvm1", "env", "A=1"]);
    expect((await shell.run(["sh", "-c", "echo $A"], options)).stdout).toBe("1\n");
  });

  it("runs each command in a separate login if the host does not allow a shell", async () => {
    const ssh = standInSsh('case "$*" in *"exec sh"*) echo refused >&2; exit 1 ;; esac', { shares: false });
    const answers = await runSeveral(shellsWith(ssh), [ssh.program, "--", "kvm1"], 3);
    expect(answers.map(({ stdout }) => stdout)).toEqual(numbers(3));
  });

  it("throws with the cause if ssh fails", async () => {
    const ssh = standInSsh("echo 'kvm1: Permission denied (publickey).' >&2; exit 255");
    const shells = shellsWith(ssh);
    const why = { code: "host.unreachable", message: expect.stringContaining("without asking for a password") };
    await expect(shells.of(hostName("kvm1"), [ssh.program, "--", "kvm1"]).run(["true"], options)).rejects.toMatchObject(
      why,
    );
    const wrappedCommand = ["env", ssh.program, "--", "kvm1"];
    await expect(shells.of(hostName("kvm2"), wrappedCommand).run(["true"], options)).rejects.toMatchObject(why);
  });
});

describe("a host command in the inventory that starts ssh indirectly", () => {
  it("reports a timeout even if ssh ends with its own status when it is stopped", async () => {
    const ssh = standInSsh("trap 'exit 255' TERM; sleep 5 & wait");
    const shell = shellsWith(ssh).of(hostName("kvm1"), ["env", ssh.program, "--", "kvm1"]);
    const message = expect.stringContaining("no answer within 200 ms");
    await expect(shell.run(["true"], { ...options, timeoutMs: 200 })).rejects.toMatchObject({ message });
  });

  it("limits concurrent logins, and repeats dropped ones", async () => {
    const ssh = standInSsh(`folder=$(dirname "$0"); [ $(wc -l < $folder/calls) -gt 2 ] || { ${drop}; }
touch $folder/now.$$; ls $folder/now.* | wc -l >> $folder/at-once; sleep 0.05; rm $folder/now.$$`);
    const answers = await runSeveral(shellsWith(ssh), ["env", ssh.program, "--", "kvm1"], 12);
    expect(answers.map(({ stdout }) => stdout)).toEqual(numbers(12));
    const { stdout } = await new DeclaredShells()
      .of(hostName("here"), ["env"])
      .run(["sort", "-n", `${ssh.program.replace(/ssh$/, "")}at-once`], options);
    expect(Number(stdout.trim().split("\n").at(-1))).toBeLessThanOrEqual(6);
  });
});
