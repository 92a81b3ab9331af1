import { randomUUID } from "node:crypto";
import { Option } from "commander";
import type { Command } from "commander";
import { endName, withEntries, withTraffic } from "@trunkline/fabric";
import { loadSpans } from "@trunkline/model";
import type { LoadSpan } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { demandKnown, openFabric } from "../../fabric/open-fabric.ts";
import { printJson, printText } from "../../output/print.ts";
import { trafficStatusText } from "../../output/traffic-text.ts";
import { linkHistoryText, linkRankingText } from "../../output/history-text.ts";

const reading = { acts: false, needsService: true } as const;

export function addFabricTrafficCommands(fabric: Command): void {
  fabric
    .command("traffic")
    .description("show on which hosts traffic is measured, and the gateways that were found")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const status = await withClient(
        options,
        reading,
        async ({ client }) => await client.call("fabric.traffic", {}, { signal: requestTimeout() }),
      );
      if (options.json === true) printJson(status);
      else printText(trafficStatusText(status));
    });
  fabric
    .command("history")
    .argument("[device/port]", "either end of a link; without it, ranks all links")
    .addOption(new Option("--span <hour|day|week|month>", "time range").choices(loadSpans).default("hour"))
    .description("show the peaks of links, and what migrations added to them")
    .action(async (port: string | undefined, _: unknown, command: Command) => {
      const { span, ...options } = command.optsWithGlobals<GlobalOptions & { readonly span: LoadSpan }>();
      if (port === undefined) return await rankLinks(span, options);
      const history = await withClient(
        options,
        reading,
        async ({ client }) =>
          await client.call("fabric.history", { query: { port, span } }, { signal: requestTimeout() }),
      );
      if (options.json === true) printJson(history);
      else printText(linkHistoryText(history));
    });
  fabric
    .command("site")
    .argument("<site>", "name of the site; none removes the setting")
    .argument("<device...>", "switches or hosts; a host is in the site of its switches")
    .description("set the site of devices")
    .action(async (site: string, devices: readonly string[], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const added = site === "none" ? [] : devices;
      const known = new Set((await openFabric(options)).devices.map(({ name }) => name));
      for (const device of added) demandKnown("device", device, known);
      await change(
        "network.sites",
        devices,
        added.map((device) => `${device}=${site}`),
        options,
      );
    });
  fabric
    .command("capacity")
    .argument("<device/port>", "either end of the link")
    .argument("<rate>", "such as 1G or 500M; none removes the setting")
    .description("set the capacity of a link that is slower than its ports")
    .action(async (port: string, rate: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const links = withTraffic(await openFabric(options)).links.map(({ a, b }) => [endName(a), endName(b)]);
      if (rate !== "none") demandKnown("link", port, new Set(links.flat()));
      const ends = links.find((pair) => pair.includes(port)) ?? [port];
      await change("network.capacities", ends, rate === "none" ? [] : [`${ends[0]}=${rate}`], options);
    });
}

async function rankLinks(span: LoadSpan, options: GlobalOptions): Promise<void> {
  const ranking = await withClient(
    options,
    reading,
    async ({ client }) => await client.call("fabric.ranking", { query: { span } }, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson(ranking);
  else printText(linkRankingText(ranking.items, span, options.verbose === true));
}

async function change(
  path: string,
  keys: readonly string[],
  added: readonly string[],
  options: GlobalOptions,
): Promise<void> {
  await withClient(options, { acts: true, needsService: true }, async ({ client }) => {
    const { items } = await client.call("service.settings", {}, { signal: requestTimeout() });
    const before = items.find((setting) => setting.path === path)?.value;
    const value = withEntries(typeof before === "object" ? (before ?? []) : [], keys, added);
    const now = await client.call(
      "service.set",
      { body: { path, value } },
      { signal: requestTimeout(), idempotencyKey: randomUUID() },
    );
    if (options.json === true) printJson(now);
    else printText(`${path} is ${value.join(", ") || "none"}`);
  });
}
