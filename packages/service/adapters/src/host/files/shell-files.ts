import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";
import { errorOutputOf, lastLine, neverRan, runsCommands, unknownOnError } from "../../shell/commands.ts";
import { forReading } from "../../shell/host-shell.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { isDenied, runAllowed } from "../../shell/privileges.ts";
import { askingShell } from "./ask-shell.ts";
import { cephImages } from "./ceph-images.ts";
import { identifyFiles, readInodes } from "./identify-files.ts";
import { imageContentsIn, imageSizeIn } from "./image-contents.ts";
import { imageCopies, readMappedData } from "./image-copies.ts";
import { readImageLayout } from "./image-layout.ts";
import { newImages } from "./new-images.ts";
import { qemuUserFiles } from "./qemu-user-files.ts";
import { shellMarkers } from "./markers.ts";
import { storageAnswers } from "./storage-answers.ts";
import { overlaysIn } from "./overlays.ts";

const limits = {
  /** Timeout in seconds for the checksum of a medium or template. Disks read 100 MB/s or more. */
  briefChecksumS: 30,
  longChecksumMs: 600_000,
  flushImageMs: 300_000,
  /** Limits the pause of a guest while its host flushes the definition. */
  flushDefinitionsMs: 500,
} as const;

export function shellFiles(shell: HostShell): HostFiles {
  const ask = askingShell(shell);
  return {
    ...shellMarkers(shell),
    ...cephImages(shell),
    ...imageCopies(shell),
    ...newImages(shell),
    asQemuUser: qemuUserFiles(shell),
    identify: async (paths, signal) => await identifyFiles(forReading(shell), paths, signal),
    inodes: async (paths, signal) => await readInodes(shell, paths, signal),
    imageLayout: async (path, format, signal) => await readImageLayout(shell, path, format, signal),
    overlaysIn: async (folder, signal) => await overlaysIn(shell, folder, signal),
    isSymlink: async (path, signal) => {
      const { status } = await shell.run(["test", "-L", path], { timeoutMs: sharedLimits.shellMs, signal });
      return status === 0 || status === 1 ? status === 0 : undefined;
    },
    volumePath: async (pool, volume, signal) => {
      const virsh = ["virsh", "-c", "qemu:///system"];
      const lookUp = async (): Promise<Known<string | null>> =>
        await ask([...virsh, "vol-path", "--pool", pool, "--vol", volume], signal, ({ status, stdout, stderr }) =>
          status === 0 ? stdout.trim() : stderr.includes("Storage volume not found") ? null : undefined,
        );
      const listed = await lookUp();
      if (!listed.known || listed.value !== null) return listed;
      const refreshed = await ask([...virsh, "pool-refresh", "--pool", pool], signal, ({ status }) =>
        status === 0 ? true : undefined,
      );
      return refreshed.known ? await lookUp() : refreshed;
    },
    checksum: async (path, timeout, signal) => {
      const brief = ["timeout", String(limits.briefChecksumS), "sha256sum", path];
      const { status, stdout } = await (timeout === "brief"
        ? runAllowed(shell, brief, signal, (limits.briefChecksumS + 1) * 1000)
        : runAllowed(shell, ["sha256sum", path], signal, limits.longChecksumMs));
      return status === 0 ? /^\\?([\da-f]{64})/.exec(stdout)?.[1] : undefined;
    },
    tryOpen: async (location, format, signal) => await tryOpen(shell, location, format, signal),
    readImage: async (path, format, signal, layers) => {
      const chain = layers === "top" ? [] : ["--backing-chain"];
      const command = ["qemu-img", "info", "-U", ...chain, "--output=json", "-f", format, path];
      const json = await ask(command, signal, ({ status, stdout }) => (status === 0 ? stdout : undefined));
      return json.known ? imageContentsIn(json.value) : json;
    },
    imageSize: async (location, format, signal) => {
      const command = ["qemu-img", "info", "-U", "--backing-chain", "--output=json", "-f", format, location];
      return await ask(command, signal, ({ stdout }) => imageSizeIn(stdout));
    },
    storageAnswers: async (...question) => await storageAnswers(shell, ...question),
    // Opens the file for writing, and writes nothing. QEMU then takes its locks, which fails while any host has them.
    isLocked: async (path, signal) =>
      await ask(["qemu-io", "-f", "raw", "-c", "quit", path], signal, ({ status, stderr }) => {
        if (status === 0) return false;
        return /Failed to (?:get .* lock|lock byte)/.test(stderr) ? true : undefined;
      }),
    mappedData: async (source, signal) => await readMappedData(shell, source, signal),
    flush: async (path, signal) =>
      await unknownOnError<true>(async () => {
        const own = await runAllowed(shell, flushCommand(path), signal, limits.flushImageMs);
        // A user who may not open the file may still flush all file systems.
        const answer = isDenied(own.stderr)
          ? await shell.run(["sync"], { timeoutMs: limits.flushImageMs, signal })
          : own;
        return answer.status === 0 ? known(true) : unknown(errorOutputOf(answer));
      }),
    flushDefinitions: async (signal) =>
      await ask<true>(
        flushCommand("/etc/libvirt/qemu"),
        signal,
        ({ status }) => (status === 0 ? true : undefined),
        limits.flushDefinitionsMs,
      ),
  };
}

/** The sync of uutils flushes all file systems, even if it gets a path. Ubuntu has that of GNU as gnusync. */
const flushCommand = (path: string): readonly string[] => [
  "sh",
  "-c",
  'command -v gnusync >/dev/null && exec gnusync "$1"; exec sync "$1"',
  "flush",
  path,
];

async function tryOpen(
  shell: HostShell,
  location: string,
  format: string,
  signal: AbortSignal,
): Promise<Known<string | null>> {
  try {
    const command = ["qemu-img", "info", "-U", "-f", format, location];
    const answer = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
    if (answer.status === 0) return known(null);
    const why = lastLine(answer.stderr);
    // QEMU's user may have permissions that the login user lacks.
    const isDenied = /permission denied|operation not permitted/i.test(why);
    return why === "" || isDenied || neverRan.includes(answer.status) ? unknown(errorOutputOf(answer)) : known(why);
  } catch (error) {
    // qemu-img hangs if a storage network drops packets. If the host still runs commands, this counts as a failed access.
    if (!(await runsCommands(shell, sharedLimits.shellMs, signal))) return unknown(whyUnknown(error));
    return known(`no answer within ${sharedLimits.shellMs} ms`);
  }
}
