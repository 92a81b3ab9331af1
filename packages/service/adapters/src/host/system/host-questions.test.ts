import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { commandShell } from "../../system/command-shell.ts";
import { askHost } from "./host-questions.ts";
import type { HostQuestion } from "./host-questions.ts";
import { readVirtiofsd } from "./resources.ts";

const { signal } = new AbortController();
const folder = mkdtempSync(join(tmpdir(), "trunkline questions-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe("several questions in one command", () => {
  it("are answered separately by a real shell", async () => {
    const file = join(folder, "it's a file") as `/${string}`;
    writeFileSync(file, "four");
    const daemon = join(folder, "virtiofsd");
    writeFileSync(
      daemon,
      '#!/bin/sh\ncase $1 in --version) echo virtiofsd 1.13.2;; *) echo \'{ "features": [ "migrate-precopy" ] }\';; esac\n',
      { mode: 0o755 },
    );
    const questions: readonly HostQuestion[] = [file, `/${folder}/none`, `virtiofsd:${daemon}`];
    const answers = await askHost(commandShell("h1", []), questions, signal);
    const [size, none, version] = questions.map((question) => answers.get(question));
    expect(size).toEqual({ known: true, value: { status: 0, text: "4" } });
    expect(none).toMatchObject({ known: true, value: { status: 1 } });
    expect(JSON.stringify(none)).toContain("No such file or directory");
    expect(version?.known === true && readVirtiofsd(version.value.text)).toEqual({
      name: "virtiofsd 1.13.2",
      canMigrate: true,
    });
  });

  it("need one call, and a second one with sudo for files that only root can read", async () => {
    const calls: (readonly string[])[] = [];
    const shell = {
      run: async (command: readonly string[]) => {
        calls.push(command);
        const isRoot = command[0] === "sudo";
        const secret = isRoot
          ? "? /root/x\n7\n\n= 0\n"
          : "? /root/x\nstat: cannot statx '/root/x': Permission denied\n\n= 1\n";
        return { status: 0, stdout: isRoot ? secret : `? /a\n1\n\n= 0\n${secret}`, stderr: "" };
      },
    };
    const answers = await askHost(shell, ["/a", "/root/x"], signal);
    expect([...answers.values()]).toEqual([
      { known: true, value: { status: 0, text: "1" } },
      { known: true, value: { status: 0, text: "7" } },
    ]);
    expect(calls.map((words) => words.slice(-1))).toEqual([["/root/x"], ["/root/x"]]);
    expect(calls[1]).not.toContain("/a");
  });

  it("are unknown if the shell fails", async () => {
    const failing = { run: async () => ({ status: 255, stdout: "", stderr: "kex_exchange: Connection closed" }) };
    expect((await askHost(failing, ["/a"], signal)).get("/a")).toMatchObject({
      known: false,
      why: "kex_exchange: Connection closed",
    });
  });
});

it("the virtiofsd of QEMU, which has QEMU's version number, does not support migration", () => {
  const text = 'virtiofsd version 7.2.22 (Debian)\nCopyright (c) 2003-2022\n{\n  "type": "fs"\n}\n';
  expect(readVirtiofsd(text)).toEqual({ name: "virtiofsd 7.2.22", canMigrate: false });
});
