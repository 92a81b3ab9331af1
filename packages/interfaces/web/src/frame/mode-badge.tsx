import { Label } from "@patternfly/react-core";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";

export function ModeBadge() {
  const { data } = useAnswer("service.about", {}, { everyMs: limits.slowRefreshMs });
  if (data === undefined) return null;
  return data.isSimulated ? (
    <Label color="purple" isCompact title="Simulated cluster: no real hosts are affected">
      SIMULATION
    </Label>
  ) : (
    <Label color="blue" isCompact title="Actions affect real hosts">
      LIVE
    </Label>
  );
}
