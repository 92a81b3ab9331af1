/** Migration options: read from the address, and written as options of the command line. */
import type { CommandOptions, PowerState } from "@trunkline/model";
import type { Options } from "../../moves/options.ts";

export const modes = ["auto", "precopy", "auto-converge", "postcopy"] as const;
const copies = ["full", "incremental"] as const;
const bitsPerMegabit = 1e6;

export function optionsOf(search: URLSearchParams, vms: Iterable<{ readonly power: PowerState }>): Options {
  const mode = modes.find((known) => known === search.get("mode") && known !== "auto");
  const copyStorage = copies.find((known) => known === search.get("disks"));
  const rate = positive(search.get("rate"));
  const maxDowntimeMs = positive(search.get("downtime"));
  const accept = search.getAll("accept").filter((rule) => /^[\w-]{1,64}$/.test(rule));
  return {
    mode,
    ...(rate === undefined ? {} : { maxRateBps: rate * bitsPerMegabit }),
    maxDowntimeMs,
    copyStorage,
    ...(search.get("postcopy") === "allowed" ? { allowPostCopy: true } : {}),
    ...(search.get("handover") === "off" ? { handover: false } : {}),
    ...(accept.length === 0 ? {} : { accept }),
    ...([...vms].some(({ power }) => power === "shutoff") ? { allowOffline: true } : {}),
  };
}

const positive = (text: string | null): number | undefined =>
  text !== null && /^[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined;

export function commandOptions(options: Options): readonly CommandOptions[] {
  const { mode, maxRateBps, maxDowntimeMs, copyStorage, allowPostCopy, handover, accept = [] } = options;
  return [
    {
      "--mode": mode,
      "--rate": maxRateBps === undefined ? undefined : `${maxRateBps / bitsPerMegabit}M`,
      "--max-downtime": maxDowntimeMs,
      "--copy-storage": copyStorage,
      "--allow-postcopy": allowPostCopy,
      "--no-handover": handover === false,
      "--allow-offline": options.allowOffline,
    },
    ...(options.networks ?? []).map(({ from, to }) => ({ "--network": `${from}=${to}` })),
    ...(options.storage ?? []).map(({ to }) => ({ "--storage": to })),
    ...accept.map((rule) => ({ "--accept": rule })),
  ];
}
