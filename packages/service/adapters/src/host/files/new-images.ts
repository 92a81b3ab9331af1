/** The scripts here have no single quotes or line breaks, so that every login shell passes them on unchanged. */
import { known, unknown } from "@trunkline/migration";
import type { ImageFile } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { Account, NewImages } from "@trunkline/ports";
import { errorOutputOf, requireSuccess, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";
import { askingShell } from "./ask-shell.ts";

const limits = {
  /** A file system writes only its own tables to reserve room, but a large file has many. */
  preallocateMs: 60_000,
  trialBytes: 2 ** 20,
} as const;

/** Exit status of getent(1) if it has not found all keys. */
const keyNotFound = 2;

/** NFS lacks `--keep-size`, which only a file needs that is shorter than its room. */
const reserveFunction =
  'reserve() { if [ "$(stat -Lc %s "$1")" -lt "$2" ]; then fallocate -n -l "$2" "$1"; else fallocate -l "$2" "$1"; fi; };';

/** Arguments: the folder, the length of the file, and its room. ZFS accepts the call, but reserves nothing. */
const trialScript = [
  reserveFunction,
  'file=$(mktemp -p "$1" .trunkline-XXXXXXXXXX) || exit;',
  'truncate -s "$2" "$file" && reserve "$file" "$3" 2>/dev/null;',
  'stat -c "blocks %b %B" "$file"; rm -f "$file"',
].join(" ");

export function newImages(shell: HostShell): NewImages {
  const ask: ReturnType<typeof askingShell> = async (command, signal, read, timeoutMs) =>
    await askingShell(shell)(command, signal, (answer) => (answer.status === 0 ? read(answer) : undefined), timeoutMs);
  return {
    describeFiles: async (paths, signal) =>
      await ask(["stat", "-L", "-c", "file %a %u %g %s %b %B", "--", ...paths], signal, ({ stdout }) => {
        const files = [...stdout.matchAll(/^file (\d+(?: \d+){5})$/gm)].map(([, fields = ""]) => fileIn(fields));
        return files.length === paths.length ? files : undefined;
      }),
    findAccount: async (kind, keys, signal) =>
      await unknownOnError<Account | null>(async () => {
        const command = ["getent", "--", kind === "user" ? "passwd" : "group", ...keys];
        const answer = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
        const [, name, id] = /^([^:\n]+):[^:\n]*:(\d+):/m.exec(answer.stdout) ?? [];
        if (name !== undefined) return known({ name, id: Number(id) });
        return answer.status === keyNotFound ? known(null) : unknown(errorOutputOf(answer));
      }),
    tryFolder: async (folder, format, signal) => {
      const room = String(limits.trialBytes);
      const command = ["sh", "-c", trialScript, "try-folder", folder, format === "raw" ? room : "0", room];
      return await ask(command, signal, ({ stdout }) => {
        const [, blocks, blockBytes] = /^blocks (\d+) (\d+)$/m.exec(stdout) ?? [];
        if (blocks === undefined) return undefined;
        return { canPreallocate: Number(blocks) * Number(blockBytes) >= limits.trialBytes };
      });
    },
    formatImage: async ({ path, format, capacityBytes }, options, signal) => {
      const command = ["qemu-img", "create", "-q", "-f", format, "-o", options, path, String(capacityBytes)];
      await requireSuccess(`give ${path} the options ${options}`, runAllowed(shell, command, signal));
    },
    preallocate: async (path, bytes, signal) => {
      const command = [
        "sh",
        "-c",
        `${reserveFunction} stat -L "$1" >/dev/null && reserve "$@"`,
        "reserve",
        path,
        String(bytes),
      ];
      return await ask<true>(command, signal, () => true, limits.preallocateMs);
    },
  };
}

/** A copy gets no set-user-ID, set-group-ID or sticky bit. */
const permissionBits = 0o777;

function fileIn(fields: string): ImageFile {
  const [mode = "", ...numbers] = fields.split(" ");
  const [userId = 0, groupId = 0, bytes = 0, blocks = 0, blockBytes = 0] = numbers.map(Number);
  return {
    mode: Number.parseInt(mode, 8) & permissionBits,
    userId,
    groupId,
    bytes,
    allocatedBytes: blocks * blockBytes,
  };
}
