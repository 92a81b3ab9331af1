import type { HostStorage, StorageSpace } from "@trunkline/ports";
import { askShell, inSystemPath, knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";
import { logicalVolumes } from "./logical-volumes.ts";

export const shellStorage = (shell: HostShell): HostStorage => ({
  fileSystemId: async (folder, signal) =>
    await askShell(shell, ["stat", "-L", "-c", "%d", folder], signal, ({ status, stdout }) =>
      status === 0 ? stdout.trim() : undefined,
    ),
  fileSystemSpace: async (folder, signal) =>
    await askShell(shell, ["stat", "-f", "-L", "-c", "%S %b %a", folder], signal, ({ stdout }) => spaceIn(stdout)),
  ...logicalVolumes(shell),
  deviceBytes: async (path, signal) =>
    await askShell(shell, ["lsblk", "-bdno", "SIZE", path], signal, ({ stdout }) =>
      /^\d+$/.test(stdout.trim()) ? Number(stdout) : undefined,
    ),
  signatures: async (path, signal) =>
    await unknownOnError(async () => {
      const answer = await runAllowed(shell, inSystemPath(["wipefs", "--no-act", "--noheadings", path]), signal);
      const kinds = answer.stdout.split("\n").flatMap((line) => line.trim().split(/\s+/)[2] ?? []);
      return knownOr(answer.status === 0 ? kinds : undefined, answer);
    }),
});

/** Parses block size, number of blocks, and blocks available to ordinary users. */
function spaceIn(text: string): StorageSpace | undefined {
  const [, size, blocks, free] = /^(\d+) (\d+) (\d+)$/.exec(text.trim()) ?? [];
  if (free === undefined) return undefined;
  return { capacityBytes: Number(size) * Number(blocks), freeBytes: Number(size) * Number(free) };
}
