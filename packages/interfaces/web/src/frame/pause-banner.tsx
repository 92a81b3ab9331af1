import { Banner } from "@patternfly/react-core";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { dayAndTime } from "../show/time.ts";

export function PauseBanner() {
  const { data } = useAnswer("automation.show", {}, { everyMs: limits.slowRefreshMs });
  if (data?.paused !== true) return null;
  return (
    <Banner status="warning" className="tl-pause-banner">
      {data.by} paused automation at {dayAndTime(Date.parse(data.since))}: {data.reason}. Evacuations, balancing,
      standby and updates wait.
    </Banner>
  );
}
