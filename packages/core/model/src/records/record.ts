import { z } from "zod";
import type { BatchId, HostName, MoveId, VmId } from "../ids.ts";

export type DeepReadonly<T> = T extends string | number | boolean | null | undefined | ((...given: never[]) => unknown)
  ? T
  : T extends object
    ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
    : T;

export type RecordOf<S extends z.ZodType> = DeepReadonly<z.output<S>>;

/** @param id Name of the schema in the OpenAPI document. */
export const record = <Fields extends z.ZodRawShape>(id: string, fields: Fields, description?: string) =>
  z.object(fields).meta({ id, description });

export const errorDetailsSchema = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean(), z.null(), z.array(z.string())]),
);
export type ErrorDetails = RecordOf<typeof errorDetailsSchema>;

/** IDs in records need no validation, because the service creates them. */
const idText = <Id extends string>() => z.string() as unknown as z.ZodType<Id, Id>;
export const hostNameText = idText<HostName>();
export const vmIdText = idText<VmId>();
export const moveIdText = idText<MoveId>();
export const batchIdText = idText<BatchId>();

export const parentField = z.string().optional().describe("ID of the task that made this request. Absent: none.");

export const timestamp = z.string().describe("Time in UTC, in ISO 8601 format.");
