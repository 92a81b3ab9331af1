import { alarmsAbout } from "@trunkline/model";
import type { Alarm, AlarmObject } from "@trunkline/model";
import type { Access } from "./open-client.ts";
import { requestTimeout } from "./request-timeout.ts";
import { paragraphs } from "../output/lines.ts";
import type { Lines } from "../output/lines.ts";

/** Returns null if the alarms are unknown. Without a running controller, they would need a reading of the whole network. */
export async function objectAlarms(
  { client, isEmbedded }: Pick<Access, "client" | "isEmbedded">,
  objects: readonly AlarmObject[],
): Promise<readonly Alarm[] | null> {
  if (isEmbedded) return null;
  const list = await client.call("alarms.list", {}, { signal: requestTimeout() }).catch(() => undefined);
  return list?.items.filter((alarm) => objects.some((object) => alarmsAbout([alarm], object).length > 0)) ?? null;
}

export const withAlarms = (text: Lines, alarms: readonly Alarm[] | null): Lines =>
  paragraphs([text, (alarms ?? []).map(({ severity, title }) => `${severity} alarm: ${title}`)]);
