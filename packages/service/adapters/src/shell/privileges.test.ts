import { describe, expect, it } from "vitest";
import { askHost } from "../host/system/host-questions.ts";
import type { HostShell, ShellResult } from "./host-shell.ts";
import { runAllowed, runNetworkTool } from "./privileges.ts";

const { signal } = new AbortController();
const denied = "stat: cannot statx '/vms/a': Permission denied";
const failed = (status: number, stderr: string): ShellResult => ({ status, stdout: "", stderr });

type Sudo = "works" | "needs a password" | "is missing";

/** A host on which only the user of QEMU may be able to see /vms/a. Without a sudo, the login user is root. */
function squashingHost(sudo: Sudo, mayQemuRead = true): HostShell {
  const answer = (command: readonly string[]): ShellResult => {
    if (command[0] === "sudo" && sudo === "is missing") return failed(127, "env: sudo: No such file or directory");
    if (command[0] === "sudo" && sudo === "needs a password") return failed(1, "sudo: a password is required");
    const isAllowed = mayQemuRead && command.includes("qemu-user") && (command[0] === "sudo" || sudo === "is missing");
    if (command.includes("trunkline"))
      return { status: 0, stdout: `? /vms/a\n${isAllowed ? "7\n= 0" : `${denied}\n= 1`}\n`, stderr: "" };
    return isAllowed ? { status: 0, stdout: "7", stderr: "" } : failed(1, denied);
  };
  return { run: async (command) => await Promise.resolve(answer(command)) };
}

describe("a file on NFS with root_squash", () => {
  it.each<Sudo>(["works", "is missing"])("is read as the user of QEMU if sudo %s", async (sudo) => {
    const shell = squashingHost(sudo);
    expect((await runAllowed(shell, ["stat", "/vms/a"], signal)).stdout).toBe("7");
    expect((await askHost(shell, ["/vms/a"], signal)).get("/vms/a")).toMatchObject({ value: { text: "7" } });
  });

  it("names root_squash only if root was denied too", async () => {
    const errorOf = async (shell: HostShell) => (await runAllowed(shell, ["stat", "/vms/a"], signal)).stderr;
    expect(await errorOf(squashingHost("works", false))).toContain("root_squash");
    expect(await errorOf(squashingHost("needs a password"))).toBe(denied);
  });
});

it("only a tool that has needed sudo gets it at once, and only while sudo works", async () => {
  const host = { allowsSudo: true };
  const ran: string[] = [];
  const shell: HostShell = {
    run: async (command) => {
      ran.push(command[0] === "sudo" ? "root" : "user");
      if (command[0] === "sudo") return host.allowsSudo ? failed(0, "") : failed(1, "sudo: a password is required");
      return command.includes("tcpdump") ? failed(1, "not permitted") : failed(0, "");
    },
  };
  const run = async (tool: string): Promise<string> => {
    const { stderr } = await runNetworkTool(shell, [tool], { timeoutMs: 1_000, signal });
    return [...ran.splice(0), stderr].join(" ").trim();
  };
  expect([await run("tcpdump"), await run("tcpdump"), await run("ping")]).toEqual(["user root", "root", "user"]);
  host.allowsSudo = false;
  expect([await run("tcpdump"), await run("tcpdump")]).toEqual(["root user not permitted", "user root not permitted"]);
});
