import { z } from "zod";
import { snmpAuthentications, snmpPrivacies } from "@trunkline/model";
import { checkSchema, record } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { plainText } from "./names.ts";

export const hostAddress = plainText(limits.uriChars).describe(
  "Address for ssh, such as `kvm1`, `root@kvm2` or `ssh://root@kvm3:2222`, or a libvirt URI.",
);

const deviceAddress = z.union([z.ipv4(), z.ipv6(), z.hostname()], "expected a host name or an IP address");
const port = z.int().min(1).max(65_535);
const user = plainText(limits.nameChars);
const secret = plainText(limits.passwordCharsMax);
/** The minimum length is from RFC 3414, section 11.2. */
const passphrase = secret.min(8, "a passphrase has at least 8 characters");

export const newSwitchBody = z.strictObject({
  name: plainText(limits.nameChars).describe("Name of the switch, as in the inventory and the fabric document."),
  address: deviceAddress,
  port: port.optional().describe("Default: 161 for SNMP, 22 for ssh."),
  login: z.discriminatedUnion("version", [
    z.strictObject({ version: z.literal("2c"), community: secret }),
    z.strictObject({
      version: z.literal("3"),
      user,
      authentication: z.strictObject({ protocol: z.enum(snmpAuthentications), passphrase }),
      privacy: z.strictObject({ protocol: z.enum(snmpPrivacies), passphrase }),
      context: plainText(limits.nameChars).optional(),
    }),
    z.strictObject({ version: z.literal("ssh"), user }),
  ]),
});

export const switchTestSchema = record("SwitchTest", {
  name: z.string(),
  ports: z.number(),
  vlans: z.number().nullable().describe("null: unknown."),
  neighbours: z.number(),
  hidden: z
    .array(z.object({ message: z.string(), fix: z.string() }))
    .describe("Data that the switch does not show, and the configuration that makes it visible."),
});

export const redfishUrl = plainText(limits.uriChars)
  .regex(/^https:\/\/[^/?#@]+\/?$/, "expected https://ADDRESS or https://ADDRESS:PORT")
  .refine((text) => URL.canParse(text), "expected https://ADDRESS or https://ADDRESS:PORT");

export const newPowerControlBody = z.strictObject({
  isNew: z.boolean().default(false).describe("Refuses the request if the host has a control of this method."),
  control: z.discriminatedUnion("method", [
    z.strictObject({
      method: z.literal("ipmi"),
      address: deviceAddress,
      port: port.optional(),
      user,
      password: secret,
    }),
    z.strictObject({
      method: z.literal("redfish"),
      url: redfishUrl,
      fingerprint: plainText(limits.nameChars)
        .optional()
        .describe("SHA-256 of the certificate. Required unless a known authority has signed the certificate."),
      user,
      password: secret,
    }),
    z.strictObject({
      method: z.literal("wake-on-lan"),
      mac: z.string().regex(/^([0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}$/, "expected a MAC address such as 52:54:00:12:34:56"),
      broadcast: z.ipv4("expected a broadcast address such as 10.0.20.255"),
    }),
  ]),
});

export const powerTestSchema = z.object({ checks: z.array(checkSchema) });
