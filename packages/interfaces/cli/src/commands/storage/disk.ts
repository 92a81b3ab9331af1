import type { Command } from "commander";
import { addDiskListCommands } from "./disk-list.ts";
import { addDiskMoveCommand } from "./disk-move.ts";

export function addDiskCommands(program: Command): void {
  const disk = program.command("disk").description("disks of VMs: where they are, who uses them");
  addDiskListCommands(disk);
  addDiskMoveCommand(disk);
}
