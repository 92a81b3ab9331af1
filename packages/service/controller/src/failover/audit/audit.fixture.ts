import type { Alarm } from "@trunkline/model";
import { never } from "../failover.fixture.ts";
import type { Played } from "../failover.fixture.ts";

export const wait = async ({ clock }: Pick<Played, "clock">, seconds: number): Promise<void> =>
  await clock.sleep(seconds * 1_000, never);

/** The alarms about VMs and their hosts, without those about the protection against later failures. */
export async function vmAlarms({ service }: Pick<Played, "service">): Promise<readonly Alarm[]> {
  const alarms = await service.alarms.list(never);
  return alarms.filter(({ kind }) => /^(?:vm-(?!unprotected|defined)|disk-|host-silent)/.test(kind));
}

/** Returns lines such as `critical vm-down web1`. */
export const alarmLines = async (played: Pick<Played, "service">): Promise<readonly string[]> =>
  (await vmAlarms(played)).map(({ severity, kind, vms = [] }) => [severity, kind, ...vms].join(" "));

export const verdictOf = async ({ service }: Pick<Played, "service">): Promise<string> => {
  const { verdict } = await service.failover.checkedStatus();
  return `${verdict?.state}: ${verdict?.summary}`;
};
