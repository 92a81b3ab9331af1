/** Names the stored secrets that the key of a state folder cannot decrypt, as after a restore without the key. */
import { AllLogins } from "@trunkline/adapters";
import type { UnreadableSecret } from "@trunkline/adapters";
import { keyFileIn, secretPaths, unreadableSettings } from "@trunkline/config";
import type { StateStore } from "./state-store.ts";

export async function unreadableSecrets(folder: string, store: StateStore): Promise<readonly UnreadableSecret[]> {
  const paths = unreadableSettings(await store.intents.settings(), store.seals);
  const mail = {
    what: "the password of the mail server",
    fix: "trunkline alarm mail --smtp URL --from ADDRESS --to ADDRESS --password",
  };
  const webhook = { what: "the address and token of the webhook", fix: "trunkline alarm webhook URL" };
  // A store file keeps the logins of its last restore, which may have been replaced since then.
  const shared = store.shareLogin === undefined ? [] : await store.logins();
  return [
    ...(paths.includes(secretPaths.mailPassword) ? [mail] : []),
    ...(paths.some((path) => path !== secretPaths.mailPassword) ? [webhook] : []),
    ...new AllLogins(folder).unreadable(shared),
  ];
}

export const wrongKeyText = (folder: string): string =>
  `${keyFileIn(folder)} is missing, or is not the key with which these secrets were stored`;

export const restoreKeyFix = "put the right key there, from a backup or from another controller; or enter them again";
