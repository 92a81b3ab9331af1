/** Separate file, because it loads the database. */
export { journalHolder } from "@trunkline/store";
