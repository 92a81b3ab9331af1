/** Shows the active alarms in the header and on their objects. One request serves all rows of a list. */
import { createContext, useContext } from "react";
import type { ReactNode } from "react";
import { useLocation } from "react-router";
import { alarmsAbout, incidentsOf } from "@trunkline/model";
import type { Alarm, AlarmObject } from "@trunkline/model";
import { ScreenLink } from "../controls/screen-link.tsx";
import { StateLabel } from "../controls/state-label.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { plural } from "../show/units.ts";

const none: readonly Alarm[] = [];
/** null: the request failed. */
const Alarms = createContext<readonly Alarm[] | null>(none);

export function ActiveAlarms({ children }: { readonly children: ReactNode }) {
  const { data, error } = useAnswer("alarms.list", {}, { everyMs: limits.slowRefreshMs });
  return <Alarms.Provider value={data?.items ?? (error === null ? none : null)}>{children}</Alarms.Provider>;
}

export const useAlarmsOf = (object: AlarmObject): readonly Alarm[] => alarmsAbout(useContext(Alarms) ?? none, object);

export function AlarmCount() {
  const alarms = useContext(Alarms);
  // The Overview has its own count, which includes trombones and busy links.
  if (useLocation().pathname === "/" || alarms?.length === 0) return null;
  return (
    <ScreenLink to="/">
      {alarms === null ? <StateLabel status="unknown">Alarms unknown</StateLabel> : <CountLabel {...{ alarms }} />}
    </ScreenLink>
  );
}

export function AlarmMark({ of }: { readonly of: AlarmObject }) {
  const alarms = useAlarmsOf(of);
  return alarms.length === 0 ? null : (
    <>
      {" "}
      <CountLabel {...{ alarms }} />
    </>
  );
}

function CountLabel({ alarms }: { readonly alarms: readonly Alarm[] }) {
  return (
    <StateLabel
      status={alarms.some(({ severity }) => severity === "critical") ? "danger" : "warning"}
      title={alarms[0]?.title}
    >
      {plural(incidentsOf(alarms).length, "alarm")}
    </StateLabel>
  );
}
