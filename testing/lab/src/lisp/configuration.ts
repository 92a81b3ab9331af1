/** Configuration of a LISP daemon. lisp/daemons.ts writes it, main.ts reads it. */
import { z } from "zod";

const common = {
  /** Source address of messages. For tunnel routers also the tunnel endpoint. */
  locator: z.ipv4(),
  key: z.string().min(8),
  /** Default digest algorithm (lisp/wire.ts). Replies use the algorithm of the peer. */
  algorithm: z.literal([1, 2]).default(2),
  readyFile: z.string(),
};

export const configurationSchema = z.discriminatedUnion("role", [
  z.object({ role: z.literal("map-server"), ...common }),
  z.object({
    role: z.literal("tunnel-router"),
    ...common,
    mapServer: z.ipv4(),
    subnets: z.array(z.object({ subnet: z.cidrv4(), device: z.string(), gateway: z.ipv4() })),
  }),
]);

export type LispConfiguration = Readonly<z.output<typeof configurationSchema>>;
