import type { OperationId, Operations, Settled } from "@trunkline/api";
import type { z } from "zod";

type Made<Id extends OperationId, Status extends 201 | 202> = Operations[Id]["answers"] extends {
  readonly [S in Status]: infer S extends z.ZodType;
}
  ? Settled<z.output<S>>
  : never;

const places = {
  "hosts.add": { 201: ({ name }: Made<"hosts.add", 201>) => `/api/v1/hosts/${encodeURIComponent(name)}` },
  "moves.create": { 202: ({ request }: Made<"moves.create", 202>) => `/api/v1/moves/${request.id}` },
  "disk-moves.create": {
    202: ({ request }: Made<"disk-moves.create", 202>) => `/api/v1/disk-moves/${request.id}`,
  },
  "bulk.create": { 202: ({ id }: Made<"bulk.create", 202>) => `/api/v1/bulk-tasks/${id}` },
  "updates.create": { 202: ({ id }: Made<"updates.create", 202>) => `/api/v1/updates/${id}` },
  "batches.create": { 202: ({ id }: Made<"batches.create", 202>) => `/api/v1/batches/${id}` },
};

type Place = (body: unknown) => string;

export function madePlaceOf(id: OperationId, status: number | string): Place | undefined {
  const byStatus = (places as Partial<Record<OperationId, Readonly<Record<string, unknown>>>>)[id];
  return byStatus?.[String(status)] as Place | undefined;
}
