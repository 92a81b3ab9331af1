/** The service returns the fabric, and clients compute results from it with packages/core/fabric. */
import { fabricAnswer, fabricChangeAnswer, fabricChangeBody, observationAnswer, observationQuery } from "../fabric.ts";
import { unknownSwitchesAnswer } from "../switches.ts";
import { operationsOf } from "../operation.ts";
import { linkHistorySchema, trafficStatusSchema } from "@trunkline/model/records";
import { linkCurvesQuery, linkCurvesSchema, linkHistoryQuery, linkRankingSchema, loadsQuery } from "../loads.ts";
import { freshQuery } from "../paging.ts";

export const fabricOperations = operationsOf({
  "fabric.show": {
    method: "GET",
    path: "/api/v1/fabric",
    role: "viewer",
    acts: "no",
    summary:
      "Returns the network: the fabric document, merged with the current ports of the switches and the locations of the VMs.",
    query: freshQuery,
    answers: { 200: fabricAnswer },
    errors: ["service.unavailable"],
  },
  "fabric.test": {
    method: "GET",
    path: "/api/v1/fabric/tests",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Tests with packets which networks reach which hosts, and then returns the network. Takes up to a minute.",
    answers: { 200: fabricAnswer },
    errors: ["service.unavailable"],
  },
  "fabric.observe": {
    method: "GET",
    path: "/api/v1/fabric/observations",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Reads what switches and hosts observe of the network, and returns the fabric document for comparison.",
    query: observationQuery,
    answers: { 200: observationAnswer },
    errors: ["fabric.invalid", "fabric.missing"],
  },
  "fabric.discover": {
    method: "GET",
    path: "/api/v1/fabric/unknown-switches",
    role: "viewer",
    acts: "no",
    summary: "Lists switches that were discovered through LLDP or CDP but have not been added.",
    answers: { 200: unknownSwitchesAnswer },
    errors: [],
  },
  "fabric.traffic": {
    method: "GET",
    path: "/api/v1/fabric/traffic",
    role: "viewer",
    acts: "no",
    summary: "Shows on which hosts traffic is measured, and the gateways that were found.",
    answers: { 200: trafficStatusSchema },
    errors: [],
  },
  "fabric.history": {
    method: "GET",
    path: "/api/v1/fabric/link-history",
    role: "viewer",
    acts: "no",
    summary: "Returns the measured load of a link over the last hour, day, week or month, and its migrations.",
    query: linkHistoryQuery,
    answers: { 200: linkHistorySchema },
    errors: ["fabric.unknown"],
  },
  "fabric.ranking": {
    method: "GET",
    path: "/api/v1/fabric/link-ranking",
    role: "viewer",
    acts: "no",
    summary: "Returns the peak and the migrated bytes of every link over the last hour, day, week or month.",
    query: loadsQuery,
    answers: { 200: linkRankingSchema },
    errors: [],
  },
  "fabric.curves": {
    method: "GET",
    path: "/api/v1/fabric/link-curves",
    role: "viewer",
    acts: "no",
    summary: "Returns the migrations and the other traffic on the links of a running or finished task.",
    query: linkCurvesQuery,
    answers: { 200: linkCurvesSchema },
    errors: ["task.unknown"],
  },
  "fabric.change": {
    method: "POST",
    path: "/api/v1/fabric/changes",
    role: "operator",
    acts: "once-by-key",
    summary: "Changes the VLANs of Open vSwitch ports. If one change fails, all changes are reverted.",
    body: fabricChangeBody,
    answers: { 200: fabricChangeAnswer },
    errors: ["fabric.unknown", "fabric.changed", "fabric.not-applied", "host.unreachable"],
  },
});
