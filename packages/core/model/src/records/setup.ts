/** What the controller finds out while hosts and their power controls are added. */
import { z } from "zod";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const sshLoginSchema = record("SshLoginTest", {
  state: z
    .enum(["works", "unknown-host-key", "key-refused"])
    .describe(
      "`unknown-host-key`: ssh does not trust the host yet. `key-refused`: the host accepts no key of `account`.",
    ),
  account: z.string().describe("Account that runs the controller."),
  user: z.string().describe("User that the controller logs in as."),
  publicKey: z.string().nullable().describe("Public key of `account`, as a line of authorized_keys. null: none."),
  hostKey: z
    .object({ type: z.string(), fingerprint: z.string().describe("As `ssh-keygen -l` prints it.") })
    .nullable()
    .describe("Key that the host shows. null unless the state is `unknown-host-key`."),
});
export interface SshLoginTest extends RecordOf<typeof sshLoginSchema> {}

export const hostLoginSchema = record("HostLogin", {
  uri: z.string().describe("libvirt URI for the address."),
  name: hostNameText.nullable().describe("Name in the address. null for an IP address or a URI."),
  ssh: sshLoginSchema.nullable().describe("null: the controller does not use ssh for this address."),
});
export interface HostLogin extends RecordOf<typeof hostLoginSchema> {}

export const certificateSchema = record("Certificate", {
  fingerprint: z.string().describe("SHA-256 of the certificate."),
  isSigned: z.boolean().describe("A known authority has signed the certificate for this address."),
});
export interface Certificate extends RecordOf<typeof certificateSchema> {}

export const powerMethodSchema = z.enum(["ipmi", "redfish", "wake-on-lan", "suspend", "command"]);

export const hostPowerControlsSchema = record("HostPowerControls", {
  host: hostNameText,
  isDeclared: z.boolean().describe("The inventory file defines the host, so only that file can change its controls."),
  controls: z
    .array(
      z.object({
        method: powerMethodSchema,
        address: z.string().nullable().describe("Address of the management controller, or MAC address. null: none."),
      }),
    )
    .describe("In the order in which they are tried."),
});
export interface HostPowerControls extends RecordOf<typeof hostPowerControlsSchema> {}
