/** Shows the active alarms in the header and on their objects. One request serves all rows of a list. */
import { createContext, useContext, useMemo } from "react";
import type { ReactNode } from "react";
import { useLocation } from "react-router";
import { alarmsAbout, problemsIn } from "@trunkline/model";
import type { AlarmObject, ClusterProblem } from "@trunkline/model";
import { ScreenLink } from "../controls/screen-link.tsx";
import { StateLabel } from "../controls/state-label.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { plural } from "../show/units.ts";

const none: readonly ClusterProblem[] = [];
/** null: the request failed. */
const Alarms = createContext<readonly ClusterProblem[] | null>(none);

export function ActiveAlarms({ children }: { readonly children: ReactNode }) {
  const { data, error } = useAnswer("alarms.list", {}, { everyMs: limits.slowRefreshMs });
  const alarms = useMemo(() => data && problemsIn(data).filter(({ isAlarm }) => isAlarm), [data]);
  return <Alarms.Provider value={alarms ?? (error === null ? none : null)}>{children}</Alarms.Provider>;
}

export const useAlarmsOf = (object: AlarmObject): readonly ClusterProblem[] =>
  alarmsAbout(useContext(Alarms) ?? none, object);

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

function CountLabel({ alarms }: { readonly alarms: readonly ClusterProblem[] }) {
  return (
    <StateLabel
      status={alarms.some(({ severity }) => severity === "critical") ? "danger" : "warning"}
      title={alarms[0]?.title}
    >
      {plural(alarms.length, "alarm")}
    </StateLabel>
  );
}
