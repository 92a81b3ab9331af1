/** Groups alarms for display. The API and notifications keep one alarm for each VM. */
import { grouped } from "./tables.ts";
import type { Alarm } from "./records/alarm.ts";
import { countText } from "./text/count-text.ts";

export interface Incident extends Alarm {
  /** The alarms that the incident stands for. Absent: it is a single alarm. */
  readonly parts?: readonly Alarm[];
}

/** The restarts after the failure of one host become one incident, at the place of the first. */
export const incidentsOf = (alarms: readonly Alarm[]): readonly Incident[] =>
  [...grouped(alarms, ({ id, failedHost }) => (failedHost === undefined ? id : `failover:${failedHost}`))].flatMap(
    ([id, parts]): readonly Incident[] => {
      const [first] = parts;
      if (first?.failedHost === undefined || parts.length === 1) return parts;
      const { kind, severity, failedHost: host } = first;
      const title = `failover of ${host}: ${countText(parts.length, "VM")} restarted on other hosts`;
      const why = parts.map((part) => part.title).join("; ");
      const [since = null] = parts.flatMap((part) => part.since ?? []).toSorted();
      const acknowledged = parts.every((part) => part.acknowledged !== undefined) ? first.acknowledged : undefined;
      return [{ id, kind, severity, title, why, since, host, acknowledged, parts }];
    },
  );
