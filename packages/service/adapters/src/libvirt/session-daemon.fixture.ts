import { spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";

const nobody = 65_534;

/** Without root, libvirtd uses only the given home folder. @returns the path of its socket. */
export async function startLibvirtd(): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), "tl-libvirtd-"));
  chownSync(home, nobody, nobody);
  const env = { PATH: "/usr/sbin:/usr/bin", HOME: home, XDG_RUNTIME_DIR: home };
  const daemon = spawn("libvirtd", { uid: nobody, gid: nobody, cwd: home, env, stdio: "ignore" });
  onTestFinished(async () => {
    if (daemon.kill("SIGKILL")) await once(daemon, "exit");
    rmSync(home, { recursive: true, force: true });
  });
  const socket = join(home, "libvirt/libvirt-sock");
  await expect.poll(() => existsSync(socket)).toBe(true);
  return socket;
}
