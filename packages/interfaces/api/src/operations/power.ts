import { z } from "zod";
import { powerOverviewSchema, standbyPreviewSchema, standbySchema } from "@trunkline/model/records";
import { hostRef } from "../names.ts";
import { operationsOf } from "../operation.ts";
import { powerBody, powerRuleBody, standbyPreviewQuery } from "../power.ts";

const hostParams = z.strictObject({ name: hostRef });

export const powerOperations = operationsOf({
  "power.plan": {
    method: "GET",
    path: "/api/v1/power",
    role: "viewer",
    acts: "no",
    summary: "Recommends hosts to put into standby or wake, with savings and risks. Changes no host.",
    answers: { 200: powerOverviewSchema },
    errors: ["host.unreachable", "host.failed", "service.unavailable"],
  },
  "power.show": {
    method: "GET",
    path: "/api/v1/hosts/:name/power",
    role: "viewer",
    acts: "no",
    summary: "Returns the power-saving state of a host.",
    params: hostParams,
    answers: { 200: standbySchema },
    errors: ["host.unknown"],
  },
  "power.preview": {
    method: "GET",
    path: "/api/v1/hosts/:name/power/preview",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Previews putting a host into standby: the effects, and the reasons against it. Changes nothing.",
    params: hostParams,
    query: standbyPreviewQuery,
    answers: { 200: standbyPreviewSchema },
    errors: ["host.unknown", "service.unavailable"],
  },
  "power.change": {
    method: "POST",
    path: "/api/v1/hosts/:name/power",
    role: "operator",
    acts: "once-by-key",
    summary: "Empties a host and puts it into standby, wakes it, or tests both. Answers when the action has started.",
    params: hostParams,
    body: powerBody,
    answers: { 200: standbySchema },
    errors: ["host.unknown", "host.not-awake", "power.no-way", "power.needed", "service.unavailable"],
  },
  "power.set": {
    method: "PUT",
    path: "/api/v1/hosts/:name/power",
    role: "operator",
    acts: "once-by-key",
    summary: "Sets the power automation of a host.",
    params: hostParams,
    body: powerRuleBody,
    answers: { 200: standbySchema },
    errors: ["host.unknown", "service.unavailable"],
  },
});
