/** Finds the programs that a host lacks, and the command that installs them. */
import { commandLine } from "@trunkline/model";
import type { MissingPrograms } from "@trunkline/ports";

const managers = ["apt-get", "dnf", "zypper"] as const;

/** The package of each program, in the order of `managers`. */
const packages = {
  ip: ["iproute2", "iproute", "iproute2"],
  ping: ["iputils-ping", "iputils", "iputils"],
  tcpdump: ["tcpdump", "tcpdump", "tcpdump"],
  awk: ["gawk", "gawk", "gawk"],
  python3: ["python3", "python3", "python3"],
  "qemu-img": ["qemu-utils", "qemu-img", "qemu-tools"],
} as const;

export const listPrograms = [
  "sh",
  "-c",
  'PATH="$PATH:/usr/sbin:/sbin"; for name; do if command -v "$name" >/dev/null; then echo "$name"; fi; done',
  "trunkline-programs",
  "perl",
  ...managers,
  ...Object.keys(packages),
];

export function missingProgramsIn(output: string): MissingPrograms {
  const found = new Set(output.split("\n"));
  // Either of the two sends the test frames.
  if (found.has("perl")) found.add("python3");
  const missing = Object.entries(packages).filter(([name]) => !found.has(name));
  const at = managers.findIndex((name) => found.has(name));
  const manager = managers[at];
  return {
    names: missing.map(([name]) => name),
    installCommand: manager && commandLine([manager, "install", ...missing.flatMap(([, names]) => names[at] ?? [])]),
  };
}
