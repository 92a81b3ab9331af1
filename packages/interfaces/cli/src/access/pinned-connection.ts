/** Separate file, because it loads TLS. */
export { pinnedConnection } from "@trunkline/config";
