/** The stored settings that are secrets. */
import type { Intents } from "@trunkline/ports";
import type { Seals } from "./sealed-secrets.ts";

type Settings = Awaited<ReturnType<Intents["settings"]>>;

export const secretPaths = {
  mailPassword: "alarms.mail.password",
  webhookUrl: "alarms.webhook.url",
  webhookToken: "alarms.webhook.token",
} as const;

export type SecretPath = (typeof secretPaths)[keyof typeof secretPaths];

/** A sealed value has another key, which a follower with an older version ignores. */
const sealedPathOf = (path: SecretPath): string => `sealed.${path}`;

/** A secret cannot be decrypted if somebody has changed where it is sent. */
function ownerOf(path: SecretPath, settings: Settings): readonly string[] {
  if (path === secretPaths.webhookUrl) return [path];
  const receiver = path === secretPaths.mailPassword ? "alarms.mail.server" : sealedPathOf(secretPaths.webhookUrl);
  return [path, String(settings[receiver])];
}

/** Replaces the secrets in clear text by sealed ones. */
export const withSealedSecrets = (settings: Settings, seals: Seals): Settings =>
  Object.values(secretPaths).reduce((sealed, path) => {
    const { [path]: secret, ...others } = sealed;
    if (typeof secret !== "string") return sealed;
    return { ...others, [sealedPathOf(path)]: seals.seal(secret, ownerOf(path, others)) };
  }, settings);

/** A leader with an older version still stores clear text. @returns undefined if there is none, or it cannot be decrypted. */
export function secretIn(settings: Settings, path: SecretPath, seals: Seals): string | undefined {
  const { [path]: clear, [sealedPathOf(path)]: sealed } = settings;
  if (typeof clear === "string") return clear;
  return typeof sealed === "string" ? seals.open(sealed, ownerOf(path, settings)) : undefined;
}

export const withoutSecretsAt = (settings: Settings, ...paths: readonly SecretPath[]): Settings =>
  Object.fromEntries(
    Object.entries(settings).filter(([key]) => paths.every((path) => key !== path && key !== sealedPathOf(path))),
  );

export const unreadableSettings = (settings: Settings, seals: Seals): readonly SecretPath[] =>
  Object.values(secretPaths).filter(
    (path) => sealedPathOf(path) in settings && secretIn(settings, path, seals) === undefined,
  );
