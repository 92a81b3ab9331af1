/**
 * A program that behaves like ssh. It can share its connection (a file replaces the socket), runs the given command in
 * a local shell, and records its arguments.
 */
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface StandInSsh {
  readonly program: string;
  /** Arguments of all calls, one line each. */
  calls(): readonly string[];
  remove(): void;
}

/** @param before shell commands that run first, for example `sleep 1`, or an error message and `exit 255`. */
export function standInSsh(before = "", { shares = true } = {}): StandInSsh {
  const folder = mkdtempSync(join(tmpdir(), "stand-in-ssh-"));
  const [program, log] = [join(folder, "ssh"), join(folder, "calls")];
  const script = `#!/bin/sh
echo "$*" | head -n 1 >> ${log}
for word; do
  case "$previous" in -S) socket=$word ;; -O) exit 0 ;; esac
  [ "$word" = -M ] && master=yes
  previous=$word
done
${before}
${shares ? '[ -n "$master" ] && : > "$socket"' : ""}
while [ "$1" != -- ]; do shift; done
shift 2
exec sh -c "$*"
`;
  writeFileSync(program, script);
  chmodSync(program, 0o755);
  return {
    program,
    calls: () => (existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : []),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
