import { spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";

const nobody = 65_534;

/** Without root, libvirtd uses only the given home folder. @returns the path of its socket. */
export async function startLibvirtd(): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), "tl-libvirtd-"));
  mkdirSync(join(home, "libvirt"));
  // Otherwise a VM starts virtlogd, which would outlive the test.
  writeFileSync(join(home, "libvirt/qemu.conf"), 'stdio_handler = "file"\n');
  for (const folder of [home, join(home, "libvirt")]) chownSync(folder, nobody, nobody);
  const env = { PATH: "/usr/sbin:/usr/bin", HOME: home, XDG_RUNTIME_DIR: home, XDG_CONFIG_HOME: home };
  const daemon = spawn("libvirtd", { uid: nobody, gid: nobody, cwd: home, env, stdio: "ignore" });
  onTestFinished(async () => {
    if (daemon.kill("SIGKILL")) await once(daemon, "exit");
    rmSync(home, { recursive: true, force: true });
  });
  const socket = join(home, "libvirt/libvirt-sock");
  await expect.poll(() => existsSync(socket)).toBe(true);
  return socket;
}
