import { dayAndClock, moment } from "./time.ts";

/** Date and time of an entry in a log, which can be compared with other logs. @param at ISO 8601. */
export const LogTime = ({ at }: { readonly at: string }) => (
  <time dateTime={at} title={moment(Date.parse(at))} className="tl-number">
    {dayAndClock(Date.parse(at))}
  </time>
);
