/** Replaces masked console passwords. Otherwise the asterisks would become the password. */
import type { Random } from "@trunkline/ports";

/** VNC passwords have at most eight characters. */
export const withNewPasswords = (xml: string, random: Random): string =>
  xml.replaceAll(/(<graphics [^>]*passwd=)'\*+'/g, (_, before: string) => `${before}'${random.uuid().slice(0, 8)}'`);
