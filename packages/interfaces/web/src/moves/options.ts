import type { MoveOptions } from "@trunkline/model";

export type Options = Partial<
  Pick<
    MoveOptions,
    | "mode"
    | "maxRateBps"
    | "maxDowntimeMs"
    | "copyStorage"
    | "allowPostCopy"
    | "handover"
    | "accept"
    | "allowOffline"
    | "networks"
    | "storage"
  >
>;
