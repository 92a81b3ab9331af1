import { z } from "zod";
import { limits } from "./limits.ts";
import { plainText } from "./names.ts";

export const pauseBody = z.strictObject({ reason: plainText(limits.reasonChars) });
