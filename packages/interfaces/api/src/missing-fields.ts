import type { z } from "zod";

/**
 * Error texts for missing fields, to be passed to `safeParse`. Zod's default text, "received undefined", is unclear to
 * users.
 */
export const missingFields: z.core.$ZodErrorMap = ({ input }) => (input === undefined ? "is missing" : undefined);
