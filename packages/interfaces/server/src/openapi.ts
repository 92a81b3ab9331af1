import { STATUS_CODES } from "node:http";
import type { FastifySchema } from "fastify";
import { jsonSchemaTransform, jsonSchemaTransformObject } from "fastify-type-provider-zod";
import type { FastifyDynamicSwaggerOptions } from "@fastify/swagger";
import { z } from "zod";
import { errorStatusesOf, problemSchema, problemType } from "@trunkline/api";
import type { Operation, OperationId } from "@trunkline/api";
import { defined } from "@trunkline/model";
import { cookieName } from "./auth/caller.ts";
import { httpLimits } from "./limits.ts";
import { madePlaceOf } from "./made-place.ts";

type GroupOf<Id> = Id extends `${infer Group}.${string}` ? Group : never;

const groups: Readonly<Record<GroupOf<OperationId>, string>> = {
  service: "Health, version, configuration and metrics of the controller.",
  events: "Events of the cluster, as a list or live stream.",
  tasks: "Running and ended tasks, and events, in one list.",
  search: "Search for VMs, hosts, storage pools, networks, switches and their ports.",
  hosts: "Hosts with their properties and loads.",
  failover: "Effects of a host failure on its VMs.",
  compatibility: "VMs that can run on another host.",
  maintenance: "Maintenance mode and evacuation of hosts.",
  quarantine: "Quarantine of hosts that may fail soon.",
  vms: "VMs with their hosts, loads, power and consoles.",
  snapshot: "Complete state of the cluster as one document.",
  automation: "Pausing and resuming automatic actions.",
  alarms: "Problems that need attention.",
  fabric: "The network: devices, links, VLANs, findings and their fixes.",
  managers: "Clusters of Proxmox VE and vSphere.",
  switches: "Physical switches, read by SNMP or ssh.",
  ssh: "The first ssh login to a host: its key, and the key of the controller.",
  "power-controls": "Management controllers and other methods that turn hosts on and off.",
  moves: "Live migrations: the queue, the journal, single migrations.",
  "disk-moves": "Moves of disks to other storage of the same host, while their VMs run.",
  drills: "Tests of the hosts with a throw-away VM.",
  batches: "Several VMs migrated as one request.",
  updates: "Rolling updates of the hosts' software.",
  bulk: "Migration or power change of many VMs, a few at a time.",
  balance: "Recommended migrations that balance the load.",
  power: "Standby of hosts that are not needed.",
  rules: "Placement rules for VMs.",
  pools: "Resource pools: shares, reservations and limits.",
  storage: "Storage pools, disks of VMs, and files that moves left behind.",
  stories: "Stories of the demo.",
  scenarios: "Comparison of policies on simulated clusters.",
  accounts: "Login, logout and the current user.",
  users: "Users who can log in.",
  tokens: "Access tokens for programs.",
  audit: "Log of all changes and refused requests.",
};

function groupOf(id: OperationId): string {
  return id.split(".")[0] ?? id;
}

export const documentOptions: FastifyDynamicSwaggerOptions = {
  openapi: {
    openapi: "3.1.0",
    info: {
      title: "Trunkline",
      version: "1",
      description:
        "Live migration for libvirt clusters. Introduction: trunkline help api. Every error is a problem document (RFC 9457) with a stable code and a hint.",
      contact: { name: "Trunkline maintainers" },
      license: { name: "Apache License 2.0", identifier: "Apache-2.0" },
    },
    servers: [{ url: "/", description: "The controller that serves this document." }],
    tags: Object.entries(groups).map(([name, description]) => ({ name, description })),
    components: {
      securitySchemes: {
        token: { type: "http", scheme: "bearer" },
        login: { type: "apiKey", in: "cookie", name: cookieName },
      },
    },
  },
  transform: (route) => {
    const { schema, url } = jsonSchemaTransform(route);
    if (schema?.response === undefined) return { schema, url };
    return { schema: { ...schema, response: withPlaces(route.schema.operationId, open(schema.response)) }, url };
  },
  transformObject: (document) => withoutUnused(withOpenAnswers(jsonSchemaTransformObject(document))),
};

function withPlaces(id: string | undefined, responses: unknown): unknown {
  const found = Object.entries(responses as Readonly<Record<string, object>>).map(([status, response]) => {
    const hasPlace = madePlaceOf(id as OperationId, status) !== undefined;
    return [status, hasPlace ? { ...response, headers: { location: placeHeader } } : response];
  });
  return Object.fromEntries(found);
}

const placeHeader = { type: "string", description: "Address of the created object." };

/** Allows additional fields in answers, because later versions may add fields. */
function open(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(open);
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).filter(([key, field]) => key !== "additionalProperties" || field !== false);
  return Object.fromEntries(fields.map(([key, field]) => [key, open(field)]));
}

/**
 * Allows additional fields in the schemas of answers. Schemas of requests, whose names end with `Input`, stay strict.
 */
function withOpenAnswers<T extends object>(document: T): T {
  const { components }: { readonly components?: { schemas?: Record<string, unknown> } } = document;
  if (components?.schemas !== undefined)
    components.schemas = Object.fromEntries(
      Object.entries(components.schemas).map(([name, schema]) => [
        name,
        name.endsWith("Input") ? schema : open(schema),
      ]),
    );
  return document;
}

/**
 * Removes unused schemas, because each named schema exists for requests and for answers. Sorts by name, because zod
 * returns schemas in the order in which modules were loaded.
 */
function withoutUnused<T extends object>(document: T): T {
  const whole: { components?: { schemas?: Record<string, unknown> } } = document;
  for (let isDone = false; !isDone;) {
    const text = JSON.stringify(whole);
    const schemas = Object.entries(whole.components?.schemas ?? {});
    const used = schemas.filter(([name]) => text.includes(`"#/components/schemas/${name}"`));
    isDone = used.length === schemas.length;
    if (whole.components !== undefined) whole.components.schemas = Object.fromEntries(used);
  }
  const named = Object.entries(whole.components?.schemas ?? {});
  if (whole.components !== undefined)
    whole.components.schemas = Object.fromEntries(named.toSorted(([left], [right]) => (left < right ? -1 : 1)));
  return document;
}

const keyHeader = z.looseObject({
  "idempotency-key": z
    .string()
    .optional()
    .meta({ minLength: 1, maxLength: httpLimits.keyChars, pattern: "^[!-~]+$" })
    .describe(
      "Identifies the request. A repeated request with the same key returns the stored answer and is not carried out again.",
    ),
});

export function routeSchemaOf(id: OperationId, operation: Operation): FastifySchema {
  const { params, query, body, summary, role, acts, answers, format } = operation;
  const responses: Record<string, unknown> = {};
  for (const [status, schema] of Object.entries(answers))
    responses[status] = status === "204" ? schema : answerOf(schema, format, STATUS_CODES[status] ?? "");
  if (format === "socket") responses["101"] = socketAnswer;
  for (const [status, codes] of errorStatusesOf(operation))
    responses[status] = {
      description: `${STATUS_CODES[status] ?? ""}: ${codes.join(", ")}`,
      content: { [problemType]: { schema: problemSchema } },
    };
  return {
    operationId: id,
    summary,
    tags: [groupOf(id)],
    ...(role === "none"
      ? { description: "Requires no login.", security: [] }
      : { description: `Requires the role ${role}.`, security: [{ token: [] }, { login: [] }] }),
    // Fastify warns about schemas that are set to undefined.
    ...defined({ params, querystring: query, body }),
    ...(acts === "once-by-key" ? { headers: keyHeader } : {}),
    response: responses,
  };
}

const socketAnswer = {
  description: "The connection changes to a WebSocket (RFC 6455).",
  content: { "application/octet-stream": { schema: z.string() } },
};

function answerOf(schema: z.ZodType, format: Operation["format"], description: string): unknown {
  if (format === undefined) return { description, content: { "application/json": { schema } } };
  const type = format === "text" ? "text/plain" : "text/event-stream";
  return { description: format === "text" ? "Text." : "A stream of events.", content: { [type]: { schema } } };
}
