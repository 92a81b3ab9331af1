import type { ExportFormat, ExportedPlan } from "@trunkline/planning";
import { note, printDocument, printJson } from "./print.ts";

export function printExportedPlan(
  format: ExportFormat,
  { moves, commands, left }: ExportedPlan,
  isJson: boolean,
): void {
  if (isJson) {
    const shown = moves.map(({ vm, source, target }) => ({ vm: vm.id, name: vm.name, source, target }));
    printJson({ format, moves: shown, commands, left });
    return;
  }
  for (const { name, why } of left) note(`${name} left out: ${why}`);
  if (commands.length === 0) note("there are no migrations to export");
  else printDocument(commands.join("\n"));
}
