import { sharedLimits } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";
import type { HostShell } from "../../shell/host-shell.ts";
import { isMissing } from "../../shell/missing-path.ts";
import { runAllowed } from "../../shell/privileges.ts";

const prefix = ".trunkline-";
/** Number of attempts, one per second: clients of a shared file system may need a moment to see a new file. */
const attempts = 3;

export const shellMarkers = (shell: HostShell): Pick<HostFiles, "createMarker" | "findMarker" | "removeMarker"> => ({
  createMarker: async (folder, signal) => {
    const options = { timeoutMs: sharedLimits.shellMs, signal };
    const { status, stdout } = await shell.run(["mktemp", "-p", folder, `${prefix}XXXXXXXXXX`], options);
    const path = stdout.trimEnd();
    const start = `${folder === "/" ? "" : folder}/${prefix}`;
    // Ensures that `rm` can remove only this file, whatever the host printed.
    const isMarker = path.startsWith(start) && /^[\dA-Za-z]{10}$/.test(path.slice(start.length));
    return status === 0 && isMarker ? path : undefined;
  },
  findMarker: async (path, signal) => {
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      if (attempt > 0) await shell.run(["sleep", "1"], { timeoutMs: sharedLimits.shellMs, signal });
      const found = await runAllowed(shell, ["stat", "-c", "%i", path], signal);
      if (found.status === 0) return { isFound: true, inode: found.stdout.trim() };
      if (!(await isMissing(shell, path, found, signal))) return { isFound: undefined };
    }
    return { isFound: false };
  },
  removeMarker: async (path) => {
    await shell.run(["rm", "-f", "--", path], {
      timeoutMs: sharedLimits.shellMs,
      signal: new AbortController().signal,
    });
  },
});
