import { z } from "zod";
import { configurationSchema, settingBody, settingSchema } from "../configuration.ts";
import { eventListQuery, eventListSchema, eventsQuery } from "../events.ts";
import { operationsOf } from "../operation.ts";

export const serviceOperations = operationsOf({
  "service.health": {
    method: "GET",
    path: "/health",
    role: "none",
    acts: "no",
    summary: "Reports that the process is running.",
    answers: {
      200: z.object({
        status: z.literal("ok"),
        leads: z
          .boolean()
          .optional()
          .describe("This controller is the leader. Only present if several controllers share a database."),
      }),
    },
    errors: [],
  },
  "service.ready": {
    method: "GET",
    path: "/ready",
    role: "none",
    acts: "no",
    summary: "Reports that the service accepts requests. Returns 503 while it starts or stops.",
    answers: { 200: z.object({ status: z.literal("ready") }) },
    errors: ["service.unavailable"],
  },
  "service.about": {
    method: "GET",
    path: "/api/v1/about",
    role: "viewer",
    acts: "no",
    summary: "Version of the service, and whether its cluster is simulated.",
    answers: {
      200: z.object({
        version: z.string(),
        isSimulated: z.boolean(),
        leads: z
          .boolean()
          .optional()
          .describe(
            "This controller is the leader. Only present if several controllers share a database. The others forward requests to the leader.",
          ),
        leader: z.string().nullable().optional().describe("Address of the leader. null: no leader."),
      }),
    },
    errors: [],
  },
  "service.configuration": {
    method: "GET",
    path: "/api/v1/configuration",
    role: "admin",
    acts: "no",
    summary: "Lists all settings with their current values and meanings.",
    answers: { 200: configurationSchema },
    errors: [],
  },
  "service.settings": {
    method: "GET",
    path: "/api/v1/settings",
    role: "viewer",
    acts: "no",
    summary: "Lists the settings of load balancing, high availability, power saving, storage pools and resource pools.",
    answers: { 200: configurationSchema },
    errors: [],
  },
  "service.set": {
    method: "POST",
    path: "/api/v1/configuration",
    role: "admin",
    acts: "once-by-key",
    summary: "Changes a setting permanently. Settings in the configuration file can be changed only there.",
    body: settingBody,
    answers: { 200: settingSchema },
    errors: ["setting.invalid", "setting.fixed"],
  },
  "service.metrics": {
    method: "GET",
    path: "/metrics",
    role: "viewer",
    acts: "no",
    summary: "Returns the metrics in the text format of Prometheus.",
    answers: { 200: z.string() },
    format: "text",
    errors: [],
  },
  "service.document": {
    method: "GET",
    path: "/api/v1/openapi.json",
    role: "none",
    acts: "no",
    summary: "Returns this document.",
    answers: { 200: z.looseObject({ openapi: z.string() }) },
    errors: [],
  },
  "events.list": {
    method: "GET",
    path: "/api/v1/events/log",
    role: "viewer",
    acts: "no",
    summary: "Lists the stored events, newest first.",
    query: eventListQuery,
    answers: { 200: eventListSchema },
    errors: [],
  },
  "events.follow": {
    method: "GET",
    path: "/api/v1/events",
    role: "viewer",
    acts: "no",
    summary: "Streams new events as server-sent events. `Last-Event-ID` resumes the stream.",
    query: eventsQuery,
    answers: { 200: z.string() },
    format: "events",
    errors: ["service.unavailable"],
  },
});
