import type { HostObservation } from "../records/host.ts";

/** True if the host is silent because Trunkline has turned it off. Lists then say "in standby", and report no fault. */
export const isInStandby = ({ reach, standby }: Pick<HostObservation, "reach" | "standby">): boolean =>
  reach.kind !== "up" && standby !== undefined && standby.phase !== "emptying" && standby.phase !== "lost";
