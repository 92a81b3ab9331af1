import { writeFileSync } from "node:fs";
import type { Command } from "commander";
import { TrunklineError, messageOf, tableLines, vmsNamed } from "@trunkline/model";
import type { KeptDefinitionEntry } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { note, printDocument, printJson, printText } from "../../output/print.ts";
import { localTime } from "../../output/units.ts";

interface DefinitionOptions extends GlobalOptions {
  readonly uefiVars?: string;
}

export function addVmDefinitionCommand(vm: Command): void {
  vm.command("definition")
    .argument("[vm]", "name or UUID (default: list all saved definitions)")
    .option("--uefi-vars <file>", "write the UEFI variables of the VM to this new file")
    .description("print the saved definition of a VM as XML, even if its host has failed")
    .action(async (wanted: string | undefined, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<DefinitionOptions>();
      if (wanted === undefined) await list(options);
      else await show(wanted, options);
    });
}

async function list(options: GlobalOptions): Promise<void> {
  const { items } = await withClient(
    options,
    { acts: false },
    async ({ client }) => await client.call("vms.definitions", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson({ definitions: items });
  else if (items.length === 0)
    printText("no definitions are saved yet; a running controller saves them (trunkline serve)");
  else
    printText(
      tableLines(items, [
        { title: "VM", value: ({ name }) => name },
        { title: "HOST", value: ({ host }) => host },
        { title: "READ", value: ({ readAt }) => localTime(readAt) },
        { title: "UUID", value: ({ vm: id }) => id },
      ]),
    );
}

async function show(wanted: string, { uefiVars, ...options }: DefinitionOptions): Promise<void> {
  await withClient(options, { acts: false }, async ({ client }) => {
    const { items } = await client.call("vms.definitions", {}, { signal: requestTimeout() });
    const params = { id: idOf(items, wanted) };
    const kept = await client.call("vms.definition", { params }, { signal: requestTimeout() });
    if (uefiVars !== undefined) {
      if (kept.uefiVariables === null)
        throw new TrunklineError("usage.invalid", `the UEFI variables of ${kept.name} are not saved`);
      writeNew(uefiVars, Buffer.from(kept.uefiVariables.base64, "base64"));
    }
    if (options.json === true) {
      printJson({ definition: kept });
      return;
    }
    printDocument(kept.xml.trimEnd());
    note(`read on ${kept.host} at ${localTime(kept.readAt)}`);
    if (kept.xml.includes(" passwd='")) note("console passwords are not saved: the definition contains new ones");
    if (kept.uefiVariables !== null)
      note(
        uefiVars === undefined
          ? `the VM also needs its UEFI variables in ${kept.uefiVariables.path}; write them to a file with --uefi-vars FILE`
          : `copy ${uefiVars} to ${kept.uefiVariables.path} on the new host before you start the VM`,
      );
    for (const lack of kept.lacks) note(lack);
    for (const { host, at } of kept.replaced ?? [])
      note(`an older definition on ${host} was replaced at ${at}; print it with --json`);
  });
}

function idOf(items: readonly KeptDefinitionEntry[], wanted: string): KeptDefinitionEntry["vm"] {
  const found = vmsNamed(
    items.map((item) => ({ ...item, id: item.vm })),
    wanted,
  );
  const [first, other] = found;
  if (first === undefined)
    throw new TrunklineError("vm.unknown", `there is no saved definition of a VM "${wanted}"`, {
      hint: "List the saved definitions with: trunkline vm definition. A running controller saves them (trunkline serve).",
    });
  if (other !== undefined)
    throw new TrunklineError(
      "vm.ambiguous",
      `several VMs had the name "${wanted}": ${found.map(({ vm }) => vm).join(", ")}`,
    );
  return first.vm;
}

function writeNew(path: string, content: Uint8Array): void {
  try {
    writeFileSync(path, content, { flag: "wx", mode: 0o600 });
  } catch (cause) {
    throw new TrunklineError("usage.invalid", `${path} cannot be written: ${messageOf(cause)}`, { cause });
  }
}
