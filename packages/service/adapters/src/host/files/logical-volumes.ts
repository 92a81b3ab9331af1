/** Reads LVM's volume groups, and creates and deletes thin volumes (vgs(8), lvs(8), lvmthin(7)). */
import { basename, dirname } from "node:path";
import type { LogicalVolume, VolumeGroup } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { HostStorage } from "@trunkline/ports";
import { knownOr, linesIn, requireSuccess, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { scriptAsRoot } from "../../shell/privileges.ts";

const limits = {
  /** LVM waits for udev and for its lock of the group. */
  changeMs: 60_000,
} as const;

const sectorBytes = 512;

const report = "--noheadings --nosuffix --units b --separator ,";
const listScript = [
  "command -v vgs >/dev/null || exit 0;",
  `vgs ${report} -o vg_name,vg_uuid,vg_size,vg_free,vg_extent_size && echo volumes &&`,
  `lvs ${report} -o vg_name,lv_name,lv_dm_path,lv_size,lv_attr,pool_lv,data_percent`,
].join(" ");

type LogicalVolumes = Pick<HostStorage, "volumeGroups" | "createThinVolume" | "removeThinVolume">;

export function logicalVolumes(shell: HostShell): LogicalVolumes {
  const run = async (script: string, words: readonly string[], timeoutMs: number, signal: AbortSignal) =>
    await shell.run(scriptAsRoot("lvm", `export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"; ${script}`, ...words), {
      timeoutMs,
      signal,
    });
  const change = async (doing: string, command: readonly string[], signal: AbortSignal): Promise<void> =>
    await requireSuccess(doing, run('exec "$@"', command, limits.changeMs, signal));
  const groupOf = (path: string): string => basename(dirname(path));
  return {
    volumeGroups: async (signal) =>
      await unknownOnError(async () => {
        const answer = await run(listScript, [], sharedLimits.shellMs, signal);
        return knownOr(groupsIn(answer), answer);
      }),
    createThinVolume: async (path, thinPool, bytes, signal) => {
      // lvcreate takes only whole sectors, but a raw file may have any length.
      const size = ["--virtualsize", `${Math.ceil(bytes / sectorBytes) * sectorBytes}b`];
      const command = ["lvcreate", "--name", basename(path), ...size, "--thin", `${groupOf(path)}/${thinPool}`];
      await change(`create ${path}`, command, signal);
    },
    removeThinVolume: async (path, signal) =>
      await change(`delete ${path}`, ["lvremove", "--yes", `${groupOf(path)}/${basename(path)}`], signal),
  };
}

function groupsIn({ status, stdout }: ShellResult): readonly VolumeGroup[] | undefined {
  if (status !== 0) return undefined;
  const [groups = [], volumes = []] = stdout.split(/^volumes$/m).map((part) =>
    linesIn(part)
      .map((line) => line.trim().split(","))
      .filter((fields) => fields.length > 1),
  );
  return groups.map(([name = "", uuid = "", size, free, extent]) => ({
    name,
    uuid,
    capacityBytes: Number(size),
    freeBytes: Number(free),
    extentBytes: Number(extent),
    volumes: volumes.filter(([group]) => group === name).map(volumeOf),
  }));
}

/** The first letter of the attributes is `t` for a thin pool and `V` for a thin volume. The eighth is `z` for zeroing. */
function volumeOf([group, name = "", mapped = "", size, attributes = "", pool, percent = ""]: string[]): LogicalVolume {
  const bytes = Number(size);
  const isThin = /^[tV]/.test(attributes);
  return {
    name,
    paths: [`/dev/${group}/${name}`, mapped],
    bytes,
    // An inactive thin pool reports no use, so it counts as full.
    usedBytes: isThin && percent !== "" ? Math.ceil((bytes * Number(percent)) / 100) : bytes,
    thinPool: attributes.startsWith("V") ? pool : undefined,
    isZeroing: attributes.startsWith("t") ? attributes[7] === "z" : undefined,
  };
}
