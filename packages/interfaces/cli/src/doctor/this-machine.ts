import type { Machine } from "./machine.ts";
import { foldersOf } from "./tool.ts";

export const thisMachine = (): Machine => ({
  nodeVersion: process.versions.node,
  toolFolders: foldersOf(process.env),
  isRoot: process.getuid?.() === 0,
  kvmDevice: "/dev/kvm",
});
