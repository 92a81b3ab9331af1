import { z } from "zod";
import { ipAddress } from "@trunkline/api";

const limits = {
  powerWays: 8,
} as const;

const path = z.string().startsWith("/", "an absolute path");
const port = z.int().min(1).max(65_535);
const login = {
  account: z.string().min(1).optional(),
  user: z.string().min(1).optional(),
  passwordFile: path.optional(),
  machineUuid: z.uuid().optional(),
  via: z.array(z.string()).min(1).optional(),
};

interface Login {
  readonly account?: string | undefined;
  readonly user?: string | undefined;
  readonly passwordFile?: string | undefined;
}

const hasLogin = ({ account, user, passwordFile }: Login): boolean =>
  account === undefined
    ? user !== undefined && passwordFile !== undefined
    : user === undefined && passwordFile === undefined;
const who = "set either account, or user and passwordFile";

/** Trunkline detects dependent services itself. The inventory can only state that there are none. */
export const servesSchema = z
  .literal("nothing", 'must be "nothing", which allows Trunkline to turn the host off without checking its services')
  .describe("No other machine depends on this host, so Trunkline may turn it off regardless of its services.");

export const powerSchema = z
  .array(
    z.discriminatedUnion("method", [
      z
        .strictObject({
          method: z.literal("ipmi"),
          address: z.union([ipAddress, z.hostname()]),
          port: port.optional(),
          cipherSuite: z.int().min(1).max(255).optional(),
          ...login,
        })
        .refine(hasLogin, who),
      z
        .strictObject({
          method: z.literal("redfish"),
          url: z.string().regex(/^https:\/\/[^/?#@]+\/?$/, "https://ADDRESS or https://ADDRESS:PORT"),
          fingerprint: z
            .string()
            .regex(
              /^([0-9A-Fa-f]{2}:?){32}$/,
              "the SHA-256 fingerprint of the certificate: 32 pairs of hexadecimal digits",
            )
            .optional(),
          authorityFile: path.optional(),
          login: z.enum(["session", "basic"]).optional(),
          system: z.string().min(1).optional(),
          ...login,
        })
        .refine(hasLogin, who),
      z.strictObject({
        method: z.literal("wake-on-lan"),
        mac: z.string().regex(/^([0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}$/, "a MAC address such as 52:54:00:12:34:56"),
        broadcast: z.ipv4(),
        port: port.optional(),
      }),
      z.strictObject({
        method: z.literal("suspend"),
        to: z.enum(["memory", "disk"]).optional(),
        // libvirt requires at least one minute (virNodeSuspendForDuration).
        atMostMinutes: z.int().min(1).max(43_200).optional(),
      }),
      z.strictObject({ method: z.literal("command"), run: z.array(z.string()).min(1) }),
    ]),
  )
  .min(1)
  .max(limits.powerWays);
