/** Loaded on demand: a running controller knows its hosts. */
export { readInventory } from "@trunkline/config";
export { labInventory } from "@trunkline/lab";
