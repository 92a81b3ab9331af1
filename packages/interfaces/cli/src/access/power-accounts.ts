/** Separate file, so that the commands of `host` start without the adapters. */
export { PowerAccounts } from "@trunkline/adapters";
