/** The files belong to QEMU, so the commands may need root. They work with BusyBox. */
import { gzipSync } from "node:zlib";
import { known, unknown } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { FirmwareFiles } from "@trunkline/ports";
import { errorOutputOf, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { isMissing } from "../../shell/missing-path.ts";
import { runAllowed } from "../../shell/privileges.ts";

export function shellFirmware(shell: HostShell): FirmwareFiles {
  const run = async (command: readonly string[], signal: AbortSignal, input?: string): Promise<ShellResult> =>
    await runAllowed(shell, command, signal, sharedLimits.questionMs, input);
  return {
    readUefiVariables: async (path, signal) => {
      const { status, stdout, stderr } = await run(["base64", "-w", "0", path], signal);
      if (status === 0) return { kind: "read", base64: stdout.trim() };
      const why = stderr.trim() || `${path} cannot be read`;
      return { kind: (await isMissing(shell, path, { status, stderr }, signal)) ? "absent" : "failed", why };
    },
    writeUefiVariables: async ({ path, base64 }, signal) => {
      // The file has 512 KiB, mostly zeros. Compressed, it fits into a command-line argument.
      const packed = gzipSync(Buffer.from(base64, "base64")).toString("base64");
      return problemOf(await run(["sh", "-c", write, "sh", packed, path], signal));
    },
    readTpmState: async (path, signal) => {
      const answer = await run(["sh", "-c", pack, "sh", path], signal);
      const [why, base64] = [problemOf(answer), answer.stdout.trim()];
      // A missing folder is a failure, because libvirt can be told to keep the state elsewhere.
      return why === null ? { kind: "read", base64 } : { kind: "failed", why };
    },
    writeTpmState: async (path, base64, signal) =>
      problemOf(await run(["sh", "-c", unpack, "sh", path], signal, base64)),
    checksums: async (paths, signal) =>
      await unknownOnError<ReadonlyMap<string, string | null>>(async () => {
        const answer = await run(["sh", "-c", sum, "sh", ...paths], signal);
        const lines = [...answer.stdout.matchAll(/^(\d+) (none|[\da-f]{64})\b/gm)];
        if (lines.length === 0 && answer.status !== 0) return unknown(errorOutputOf(answer));
        return known(
          new Map(lines.map(([, at, text = ""]) => [paths[Number(at)] ?? "", text === "none" ? null : text])),
        );
      }),
  };
}

const problemOf = ({ status, stderr }: ShellResult): string | null =>
  status === 0 ? null : stderr.trim() || `exit status ${status}`;

const write = `umask 077
printf %s "$1" | base64 -d | gzip -d > "$2.new" || exit
if cmp -s "$2.new" "$2"; then
  rm "$2.new"
  exit
fi
if [ -e "$2" ]; then
  n=1
  while [ -e "$2.~$n~" ]; do n=$((n + 1)); done
  mv "$2" "$2.~$n~" || exit
fi
mv "$2.new" "$2"`;

/**
 * Prints the position and the checksum of each path. swtpm's lock is empty, so it does not count as data. Fails if a
 * path cannot be read, so that root tries again.
 */
const sum = `at=-1 status=0
for path; do
  at=$((at + 1))
  if sums=$(find -L "$path" ! -type d ! -size 0 -exec sha256sum {} + 2>&1); then
    if [ -z "$sums" ]; then echo "$at none"; else echo "$at $(echo "$sums" | sort | sha256sum)"; fi
  elif [ ! -e "$path" ] && [ "\${sums%No such file or directory}" != "$sums" ]; then
    echo "$at none"
  else
    echo "$sums" >&2
    status=1
  fi
done
exit $status`;

/** Script that packs a folder. The first tar shows whether everything can be read, because a pipe hides its status. */
const pack = `tar -C "$1" -cf /dev/null . && tar -C "$1" -czf - . | base64 -w 0`;

/** libvirt creates the parent folder only for the first TPM of a host, with mode 711, because swtpm is not root. */
const unpack = `mkdir -p -m 711 "$(dirname "$1")" || exit
umask 077
rm -rf "$1.new"
mkdir -p "$1.new" && base64 -d | tar -C "$1.new" -xpzf - || exit
if diff -r "$1.new" "$1" >/dev/null 2>&1; then
  rm -rf "$1.new"
  exit
fi
if [ -e "$1" ]; then
  n=1
  while [ -e "$1.~$n~" ]; do n=$((n + 1)); done
  mv "$1" "$1.~$n~" || exit
fi
mv "$1.new" "$1"`;
