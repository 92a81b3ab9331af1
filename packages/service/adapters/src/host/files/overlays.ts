/**
 * Finds the qcow2 images of a folder that have a backing image. Reads their headers directly, because qemu-img is too slow
 * for a folder with a thousand images.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { Overlay } from "@trunkline/ports";
import { errorOutputOf, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { isDenied, runAllowed } from "../../shell/privileges.ts";

/**
 * Bytes 0 to 3 of the header are the magic number, 8 to 15 the offset of the backing file's name, and 16 to 19 its length
 * (QEMU, docs/interop/qcow2). Names are printed in hexadecimal, because a guest can write any header to a raw disk.
 */
const script = [
  'mode=$2; ls -- "$1/." >/dev/null && cd -- "$1" || exit 1;',
  'for file in ./* ./.[!.]*; do [ -f "$file" ] || continue; name=;',
  'if [ -r "$file" ]; then',
  'head=$(od -An -v -tx1 -N20 "$file") || { [ -e "$file" ] && exit 1; continue; }; set -- $head;',
  '[ $# = 20 ] && [ "$1$2$3$4" = 514649fb ] || continue; shift 12;',
  "offset=$((0x$1$2$3$4)); size=$((0x$5$6$7$8)); [ $offset -gt 0 ] && [ $size -gt 0 ] && [ $size -lt 1024 ] || continue;",
  'name=$(dd if="$file" bs=1 skip=$offset count=$size status=none) || exit 1;',
  'if [ -e "$name" ]; then name=$(readlink -f -- "$name"); else case $name in [!/]*:*) ;; *) continue;; esac; fi;',
  'elif [ $mode = all ]; then echo "$file: Permission denied" >&2; exit 1; fi;',
  'echo overlay  $(printf %s "${file#./}/$name" | od -An -v -tx1);',
  "done",
].join(" ");

export async function overlaysIn(
  shell: HostShell,
  folder: string,
  signal: AbortSignal,
): Promise<Known<readonly Overlay[]>> {
  const run = async (mode: "all" | "readable") =>
    await runAllowed(shell, ["sh", "-c", script, "overlays", folder, mode], signal);
  return await unknownOnError<readonly Overlay[]>(async () => {
    const complete = await run("all");
    const answer = complete.status !== 0 && isDenied(complete.stderr) ? await run("readable") : complete;
    if (answer.status !== 0) return unknown(errorOutputOf(answer));
    return known(
      [...answer.stdout.matchAll(/^overlay ([\da-f ]+)$/gm)].map(([, hex = ""]) => {
        const [file, ...backing] = Buffer.from(hex.replaceAll(" ", ""), "hex").toString().split("/");
        return { path: `${folder}/${file}`, backing: backing.join("/") || undefined };
      }),
    );
  });
}
