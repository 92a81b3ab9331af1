export interface SnmpAccess {
  readonly address: string;
  readonly port: number;
  readonly login: SnmpLogin;
}

export type SnmpLogin = CommunityLogin | UserLogin;

export interface PhysicalSwitchAccess extends Omit<SnmpAccess, "login"> {
  readonly login: SnmpLogin | SshLogin;
}

export interface SshLogin {
  readonly version: "ssh";
  readonly user: string;
}

export interface CommunityLogin {
  readonly version: "2c";
  readonly community: string;
}

export interface UserLogin {
  readonly version: "3";
  readonly user: string;
  readonly authentication: { readonly protocol: SnmpAuthentication; readonly passphrase: string };
  readonly privacy: { readonly protocol: SnmpPrivacy; readonly passphrase: string };
  readonly context?: string;
}

/** RFC 3414, 7860. */
export const snmpAuthentications = ["md5", "sha", "sha224", "sha256", "sha384", "sha512"] as const;
export type SnmpAuthentication = (typeof snmpAuthentications)[number];

/**
 * AES-128: RFC 3826. AES-256 is not standardised: `aes256b` derives the key by Blumenthal's draft, `aes256r` by
 * Reeder's.
 */
export const snmpPrivacies = ["aes", "aes256b", "aes256r", "des"] as const;
export type SnmpPrivacy = (typeof snmpPrivacies)[number];
