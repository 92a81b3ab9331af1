import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { commandLine, shellWord } from "./shell-words.ts";

const special = ["'", '"', "\\", " ", "$", "`", "!", "*", "~", "#", "=", "&", ";", "\n", "\u0001", "ä", "🖥", "-"];

describe("commandLine", () => {
  it("keeps all arguments unchanged in sh", async () => {
    const word = fc.oneof(fc.string(), fc.string({ unit: fc.constantFrom(...special) }));
    const words = await fc.sample(word, { numRuns: 500 });
    const printed = execFileSync("sh", ["-c", String.raw`printf '%s\0' ${commandLine(words)}`], { encoding: "utf8" });
    expect(printed.split("\0").slice(0, -1)).toEqual(words);
  });

  it.each(["sh", "bash"])("prints no control character, and %s reads back the inserted names", async (shell) => {
    const unit = fc.constantFrom(...special, "\u001B", "\u009B", "\u202E", "\r", "%", "7", "c", "$(id)");
    const names = (await fc.sample(fc.string({ unit }), { numRuns: 200 })).map((name) => `a${name}`);
    const command = commandLine`printf ${String.raw`%s\0`} ${names}`;
    expect(command).not.toMatch(/[\p{Cc}\u202E]/u);
    expect(execFileSync(shell, ["-c", command], { encoding: "utf8" }).split("\0").slice(0, -1)).toEqual(names);
  });

  it.each([
    [commandLine`trunkline migrate ${"web"} --to ${"h1"} --dry-run`, "trunkline migrate web --to h1 --dry-run"],
    [commandLine`trunkline migrate ${"--yes"} --to HOST --dry-run`, "trunkline migrate --to HOST --dry-run -- --yes"],
    [commandLine`trunkline vm autostart ${"-a b"} on`, "trunkline vm autostart -- '-a b' on"],
    [commandLine`trunkline migrate ${"web"} --to ${"-h"}`, "trunkline migrate web --to=-h"],
    [commandLine`virsh domstate --reason ${"-x"}`, "virsh domstate --reason -- -x"],
    [commandLine`virsh vol-path --pool ${"p"} ${"-v"}`, "virsh vol-path --pool p -- -v"],
    [commandLine`ip link show dev ${"-x"}`, "ip link show dev -x"],
    [commandLine`esxcli set --name=${"a b"} ${"10.0.0.1"}/${24}`, "esxcli set --name='a b' 10.0.0.1/24"],
    [
      commandLine`run ${["a", "-b"]} ${{ "--on": true, "--off": false, "--host": ["c", "d"] }}`,
      "run a --on --host c d -- -b",
    ],
    [commandLine`run ${[]} ${{ "--to": undefined, "--host": ["c", "-d"] }} ${""}`, "run --host=c --host=-d ''"],
  ])("keeps names apart from options: %s", (command, expected) => {
    expect(command).toBe(expected);
  });

  it("quotes only where necessary", () => {
    for (const plain of ["/var/lib/libvirt/images/web1.qcow2", "--db=unix:/run/sw1.sock", "a@b", "vnet0"])
      expect(shellWord(plain)).toBe(plain);
    expect(commandLine(["virsh", "start", "Office PC", "it's", "", "=ls"])).toBe(
      String.raw`virsh start 'Office PC' 'it'\''s' '' '=ls'`,
    );
  });
});
