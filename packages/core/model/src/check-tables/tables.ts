/**
 * Every check with its conditions and fixes, in the tables of the manual. pages.test.ts writes each table below its mark
 * in docs/reference, and fails if a source file reports a check that has no row. The findings of a fabric have their own
 * list in the package `fabric`.
 */
import { generalTables } from "./general.ts";
import { hostTables } from "./host.ts";
import { networkTables } from "./network.ts";
import { storageTables } from "./storage.ts";
import { verificationTables } from "./verification.ts";

export const checkTables = {
  ...generalTables,
  ...storageTables,
  ...networkTables,
  ...hostTables,
  ...verificationTables,
};

type Tables = typeof checkTables;

/** Name of a check that has a row. */
export type DescribedRule = { [Name in keyof Tables]: keyof Tables[Name] }[keyof Tables];
