import { countText, tableLines } from "@trunkline/model";
import type { Command } from "commander";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { exitCode, note, printJson, printText } from "../output/print.ts";

export function addFindCommand(program: Command): void {
  program
    .command("find")
    .argument("<words...>", "part of a name, an IP or MAC address, a UUID, a VLAN or a switch port")
    .description("search by name, IP or MAC address, UUID or VLAN")
    .action(async (words: readonly string[], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const text = words.join(" ");
      const { items, withoutAddress = 0 } = await withClient(
        options,
        { acts: false },
        async ({ client, isEmbedded }) => {
          // An embedded controller has no snapshot yet.
          if (isEmbedded)
            await client.call("snapshot.show", { query: { fresh: true } }, { signal: requestTimeout("long") });
          return await client.call("search.find", { query: { text } }, { signal: requestTimeout("long") });
        },
      );
      if (options.json === true) printJson({ found: items, ...(withoutAddress > 0 ? { withoutAddress } : {}) });
      else if (items.length > 0)
        printText(
          tableLines(items, [
            { title: "KIND", value: ({ kind }) => kind },
            { title: "NAME", value: ({ name }) => name },
            { title: "WHAT", value: ({ what }) => what },
          ]),
        );
      else printText(`no results for ${text}`);
      if (withoutAddress > 0 && options.json !== true)
        note(
          `The IP addresses of ${countText(withoutAddress, "running VM")} are unknown, because there is no guest agent, no DHCP lease on the host and no entry in a readable ARP table.`,
        );
      if (items.length === 0) process.exitCode = exitCode.failed;
    });
}
