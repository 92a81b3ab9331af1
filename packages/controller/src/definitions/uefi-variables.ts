/**
 * Copies the file with a VM's UEFI variables between hosts. Uses sudo if necessary, because the file belongs to QEMU.
 * Works with BusyBox.
 */
import { gzipSync } from "node:zlib";
import type { UefiVariables } from "@trunkline/model";
import type { HostShell } from "@trunkline/ports";
import { runAllowed } from "../facts/disk-look.ts";
import { sharedLimits } from "@trunkline/ports";

export async function readUefiVariables(
  shell: HostShell,
  path: string,
  signal: AbortSignal,
): Promise<UefiVariables | string> {
  const { status, stdout, stderr } = await runAllowed(
    shell,
    ["base64", "-w", "0", path],
    signal,
    sharedLimits.questionMs,
  );
  return status === 0 ? { path, base64: stdout.trim() } : stderr.trim() || `${path} cannot be read`;
}

export async function writeUefiVariables(
  shell: HostShell,
  { path, base64 }: UefiVariables,
  signal: AbortSignal,
): Promise<string | null> {
  // The file has 512 KiB, mostly zeros. Compressed, it fits into a command-line argument.
  const packed = gzipSync(Buffer.from(base64, "base64")).toString("base64");
  const { status, stderr } = await runAllowed(
    shell,
    ["sh", "-c", write, "sh", packed, path],
    signal,
    sharedLimits.questionMs,
  );
  return status === 0 ? null : stderr.trim() || `exit status ${status}`;
}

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
