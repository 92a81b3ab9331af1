import { spawnSync } from "node:child_process";

/** Whether this program can be started. */
export const isInstalled = (program: string): boolean => spawnSync(program, ["--version"]).error === undefined;
