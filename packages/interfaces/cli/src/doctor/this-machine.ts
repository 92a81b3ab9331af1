import { existsSync, readFileSync } from "node:fs";
import type { Machine } from "./machine.ts";
import { foldersOf } from "./tool.ts";

const cpuInfoPath = "/proc/cpuinfo";

export const thisMachine = (): Machine => ({
  nodeVersion: process.versions.node,
  toolFolders: foldersOf(process.env),
  isRoot: process.getuid?.() === 0,
  kvmDevice: "/dev/kvm",
  ...(process.arch === "x64" && existsSync(cpuInfoPath) && { cpuInfo: readFileSync(cpuInfoPath, "utf8") }),
});
