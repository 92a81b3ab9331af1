import type { FreeMemory } from "../records/prediction.ts";
import { sizeText } from "./size-text.ts";

/** The command of `fix` follows this text. */
export const freeMemoryText = ({ bytes, share }: FreeMemory, host: string): string =>
  `The guest does not use ${sizeText(bytes)} of the memory that a migration copies. Free page reporting would save up to ` +
  `${Math.round(share * 100)} % of each migration, from the VM's next start on. To enable it, run on ${host}:`;
