/** A first login with the real ssh and sshd. ssh starts sshd as its proxy command, so that no port is opened. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { SshLogins } from "./ssh-setup.ts";

const sshd = "/usr/sbin/sshd";
const uri = "qemu+ssh://kvm1/system";
const { signal } = new AbortController();

function newHost() {
  const folder = mkdtempSync(join(tmpdir(), "ssh-setup-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = (name: string): string => join(folder, name);
  const reinstall = (): string => {
    rmSync(file("host_key"), { force: true });
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file("host_key")]);
    return execFileSync("ssh-keygen", ["-l", "-f", file("host_key.pub")], { encoding: "utf8" }).split(" ")[1] ?? "";
  };
  // As root, sshd needs this folder, which only its service creates.
  if (process.getuid?.() === 0) mkdirSync("/run/sshd", { recursive: true });
  const server = [`HostKey ${file("host_key")}`, `AuthorizedKeysFile ${file("authorized_keys")}`, "StrictModes no"];
  writeFileSync(file("sshd_config"), `${server.join("\n")}\n`);
  const client = [
    `ProxyCommand ${sshd} -i -f ${file("sshd_config")} -E /dev/null`,
    `UserKnownHostsFile ${file("home/known_hosts")}`,
    `IdentityFile ${file("home/id_ed25519")}`,
    "IdentityAgent none",
    "HashKnownHosts yes",
  ];
  writeFileSync(file("ssh_config"), `${client.join("\n")}\n`);
  writeFileSync(file("ssh"), `#!/bin/sh\nexec ssh -F ${file("ssh_config")} "$@"\n`, { mode: 0o700 });
  return { logins: new SshLogins(file("ssh")), file, reinstall, fingerprint: reinstall() };
}

describe.skipIf(!existsSync(sshd))("the first login (requires sshd)", () => {
  test("works after the fingerprint is confirmed and the host has the new key; a changed key is never trusted", async () => {
    const { logins, file, fingerprint, reinstall } = newHost();
    const { username } = userInfo();
    expect(await logins.test(uri, signal)).toEqual({
      state: "unknown-host-key",
      account: username,
      user: username,
      publicKey: null,
      hostKey: { type: "ssh-ed25519", fingerprint },
    });
    await expect(logins.trustHost(uri, "SHA256:other", signal)).rejects.toThrow("not the confirmed one");
    expect(existsSync(file("home/known_hosts"))).toBe(false);

    await logins.trustHost(uri, fingerprint, signal);
    await logins.createKey(uri, signal);
    const refused = await logins.test(uri, signal);
    expect(refused).toMatchObject({ state: "key-refused", hostKey: null });
    await logins.createKey(uri, signal);
    writeFileSync(file("authorized_keys"), `${refused?.publicKey}\n`);
    expect(await logins.test(uri, signal)).toMatchObject({ state: "works", publicKey: refused?.publicKey });

    const known = readFileSync(file("home/known_hosts"), "utf8");
    await expect(logins.trustHost(uri, reinstall(), signal)).rejects.toThrow("its host key has changed");
    expect(readFileSync(file("home/known_hosts"), "utf8")).toBe(known);
  });

  test("is not needed for other transports", async () => {
    expect(await new SshLogins().test("qemu+tls://kvm1/system", signal)).toBeNull();
  });
});
